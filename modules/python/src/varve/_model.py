"""The values that calls take and return, and their forms in JSON."""

import base64
import json
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any, Self, TypeAlias

Json: TypeAlias = dict[str, Any]

Key: TypeAlias = str | bytes
"""A key. Results have a key as `bytes` only if the key is not valid UTF-8."""

Value: TypeAlias = object
"""A value. A `str` is stored as text, `bytes` as they are, and anything else as JSON."""

State: TypeAlias = int | datetime | str
"""A past state of the store: a revision, a time with a time zone, or the name of a tag."""


def to_bytes(key: Key) -> bytes:
    return key.encode() if isinstance(key, str) else key


def to_url(key: Key) -> str:
    return base64.urlsafe_b64encode(to_bytes(key)).rstrip(b"=").decode()


def to_json(data: Key) -> str | Json:
    return data if isinstance(data, str) else {"base64": base64.b64encode(data).decode()}


def key_of(member: str | Json) -> Key:
    return member if isinstance(member, str) else base64.b64decode(member["base64"])


def encode(value: Value) -> tuple[Key, str]:
    """Returns the content of a value, and its content type."""
    if isinstance(value, str):
        return value, "text/plain;charset=UTF-8"
    if isinstance(value, bytes | bytearray | memoryview):
        return bytes(value), "application/octet-stream"
    return json.dumps(value, allow_nan=False, separators=(",", ":")), "application/json"


def duration(seconds: float) -> str:
    return f"PT{seconds:.3f}S"


def state_text(state: State) -> str:
    if not isinstance(state, datetime):
        return str(state)
    if state.tzinfo is None:
        raise ValueError(f"The time {state} has no time zone. Use datetime.now(UTC), for example.")
    return state.astimezone(UTC).isoformat().replace("+00:00", "Z")


def state_member(state: State | None, tag_name: str = "revision") -> Json:
    if state is None:
        return {}
    if isinstance(state, datetime):
        return {"at": state_text(state)}
    return {tag_name if isinstance(state, str) else "revision": state}


@dataclass(frozen=True)
class Bounds:
    """The keys from `start` up to, but without, `end`. An empty bound is no bound."""

    start: bytes
    end: bytes

    @classmethod
    def of(cls, prefix: Key, start: Key = b"", end: Key = b"") -> Self:
        stem = to_bytes(prefix).rstrip(b"\xff")
        ends = [to_bytes(end), stem and stem[:-1] + bytes([stem[-1] + 1])]
        return cls(max(to_bytes(prefix), to_bytes(start)), min(filter(None, ends), default=b""))

    def is_empty(self) -> bool:
        return b"" < self.end <= self.start

    def query(self) -> Json:
        return {"encoding": "base64url"} | {n: to_url(key) for n, key in vars(self).items() if key}

    def json(self) -> Json:
        return {name: to_json(key) for name, key in vars(self).items() if key}


@dataclass(frozen=True)
class _Content:
    value: bytes = field(repr=False)
    content_type: str | None

    @property
    def text(self) -> str:
        """The value, decoded as UTF-8."""
        return self.value.decode()

    def json(self) -> Any:
        """Parses the value as JSON."""
        return json.loads(self.value)


def _content(member: Json) -> tuple[bytes, str | None]:
    return to_bytes(key_of(member["value"])), member.get("contentType")


def _time(member: Json, name: str) -> datetime | None:
    return datetime.fromisoformat(member[name]) if name in member else None


@dataclass(frozen=True)
class Entry(_Content):
    """A key with its value. `revision` is the revision of the key's last change."""

    key: Key
    revision: int
    expires_at: datetime | None


def entry_of(member: Json, **known: Any) -> Entry:
    member = known | member
    key, expiry = key_of(member["key"]), _time(member, "expiresAt")
    return Entry(*_content(member), key, member["revision"], expiry)


@dataclass(frozen=True)
class Job(_Content):
    """One delivery of a job. `attempt` is the number of its earlier failures plus 1."""

    id: str
    attempt: int


def job_of(member: Json) -> Job:
    return Job(*_content(member), member["id"], member["failures"] + 1)


@dataclass(frozen=True)
class Outcome:
    """The outcome of a conditional transaction, with one result for each operation that ran."""

    succeeded: bool
    revision: int
    results: list[Any]


def result_of(member: Json) -> Entry | int | str | None:
    match member:
        case {"get": {"entry": dict(entry)}}:
            return entry_of(entry)
        case {"add": {"value": int(result)}} | {"enqueue": {"id": str(result)}}:
            return result
    return None


@dataclass(frozen=True)
class Version:
    """A version of a key. `entry` is None if the commit deleted the key."""

    revision: int
    time: datetime
    author: str | None
    message: str | None
    entry: Entry | None


def _commit_fields(member: Json) -> tuple[int, datetime, str | None, str | None]:
    time = datetime.fromisoformat(member["time"])
    return member["revision"], time, member.get("author"), member.get("message")


def version_of(member: Json, key: Key) -> Version:
    entry = None if member.get("deleted") else entry_of(member, key=to_json(key))
    return Version(*_commit_fields(member), entry)


@dataclass(frozen=True)
class Difference:
    """A key that differs between two states. A side is None if the key is absent there."""

    key: Key
    before: Entry | None
    after: Entry | None


def difference_of(member: Json) -> Difference:
    key = member["key"]
    sides = (entry_of(member[s], key=key) if s in member else None for s in ("before", "after"))
    return Difference(key_of(key), *sides)


@dataclass(frozen=True)
class Reverted:
    """The revision of a revert, and the numbers of keys that the revert has written."""

    revision: int
    added: int
    changed: int
    removed: int


@dataclass(frozen=True)
class Change:
    """The change of a key in a commit. `entry` is None if the commit deleted the key."""

    key: Key
    entry: Entry | None


@dataclass(frozen=True)
class Commit:
    """A commit, as a watch delivers it. Apply `deleted_ranges` before `changes`.

    A deleted range is a start and an exclusive end, either of which is None if it is unbounded.
    To resume after this commit, even in another process, pass `position` to a new watch.
    """

    revision: int
    time: datetime
    author: str | None
    message: str | None
    deleted_ranges: list[tuple[Key | None, Key | None]]
    changes: list[Change]
    position: str


def commit_of(parts: list[Json], position: str) -> Commit:
    def bound(member: Json, name: str) -> Key | None:
        return key_of(member[name]) if name in member else None

    def change(member: Json, revision: int) -> Change:
        entry = None if member.get("deleted") else entry_of(member, revision=revision)
        return Change(key_of(member["key"]), entry)

    return Commit(
        *_commit_fields(parts[-1]),
        [(bound(r, "start"), bound(r, "end")) for p in parts for r in p.get("deletedRanges", [])],
        [change(member, part["revision"]) for part in parts for member in part["changes"]],
        position,
    )
