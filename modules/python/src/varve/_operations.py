"""The operations and conditions of transactions."""

from dataclasses import dataclass, field
from typing import TypeAlias

from ._json import JsonDefault
from ._model import Bounds, Duration, Entry, Json, Key, Value, duration, encode, integer, to_json


@dataclass(frozen=True)
class Get:
    """Reads a key. The result is an `Entry`, or None."""

    key: Key


@dataclass(frozen=True)
class Put:
    """Writes a key. Without `ttl`, the key does not expire."""

    key: Key
    value: Value = field(repr=False)
    ttl: Duration | None = None


@dataclass(frozen=True)
class Append:
    """Writes a new key with a prefix. Such keys sort by their commits. The result is the key."""

    prefix: Key
    value: Value = field(repr=False)
    ttl: Duration | None = None


@dataclass(frozen=True)
class DeleteRange:
    """Deletes the keys that have `prefix`, from `start` to before `end`.

    To prevent accidents, a range needs a bound, and no bound may be empty.
    """

    prefix: Key | None = None
    start: Key | None = None
    end: Key | None = None


@dataclass(frozen=True)
class Delete:
    """Deletes a key, if the key exists."""

    key: Key


@dataclass(frozen=True)
class Add:
    """Adds to a 64-bit counter, which is 0 while its key is absent. The result is the sum."""

    key: Key
    delta: int = 1


@dataclass(frozen=True)
class Increment:
    """Adds to a counter at the commit. Unlike `Add`, it has no result, and does not conflict."""

    key: Key
    delta: int = 1


@dataclass(frozen=True)
class Enqueue:
    """Adds a job, which is ready after `delay`. The result is the id of the job."""

    queue: str
    value: Value = field(repr=False)
    delay: Duration = 0


@dataclass(frozen=True)
class Exists:
    """Is true if the key exists."""

    key: Key


@dataclass(frozen=True)
class Absent:
    """Is true if the key does not exist."""

    key: Key


@dataclass(frozen=True)
class Unchanged:
    """Is true if the key of `entry` was not written or deleted since `entry` was read."""

    entry: Entry


@dataclass(frozen=True)
class Fence:
    """Is true while a lock is held with this token. See `Lock.fence`."""

    lock: str
    token: int


Operation: TypeAlias = Get | Put | Append | Delete | DeleteRange | Add | Increment | Enqueue
Condition: TypeAlias = Exists | Absent | Unchanged | Fence


def _with_value(member: Json, value: Value, hook: JsonDefault, ttl: Duration | None = None) -> Json:
    content, content_type = encode(value, hook)
    member["value"], member["contentType"] = to_json(content), content_type
    if ttl is not None:
        member["ttl"] = expiry(ttl)
    return member


def expiry(ttl: Duration) -> str:
    return duration(ttl, "ttl", least=0.001)


def _range(operation: DeleteRange) -> Json:
    given = [bound for bound in vars(operation).values() if bound is not None]
    if not given or not all(given):
        raise ValueError("A range to delete needs a prefix, a start or an end, and none empty.")
    return Bounds.of(operation.prefix or "", operation.start or "", operation.end or "").json()


def operation_json(operation: Operation, hook: JsonDefault) -> Json:
    match operation:
        case Put():
            member = {"key": to_json(operation.key)}
            return {"put": _with_value(member, operation.value, hook, operation.ttl)}
        case Get(key):
            return {"get": {"key": to_json(key)}}
        case Append(prefix, value, ttl):
            generated = {"prefix": to_json(prefix), "revision": True}
            return {"put": _with_value({"key": generated}, value, hook, ttl)}
        case Delete(key):
            return {"delete": {"key": to_json(key)}}
        case DeleteRange():
            return {"deleteRange": _range(operation)}
        case Add(key, delta):
            return {"add": {"key": to_json(key), "delta": integer(delta, "delta")}}
        case Increment(key, delta):
            return {"increment": {"key": to_json(key), "delta": integer(delta, "delta")}}
        case Enqueue(queue, value, delay):
            wait = {"delay": duration(delay, "delay")} if delay else {}
            return {"enqueue": _with_value({"queue": queue} | wait, value, hook)}
    raise TypeError(f"A {type(operation).__name__} is no operation. Pass each Put by itself.")


def condition_json(condition: Condition) -> Json:
    match condition:
        case Exists(key) | Absent(key):
            return {"key": to_json(key), "exists": isinstance(condition, Exists)}
        case Unchanged(entry):
            if not isinstance(entry, Entry):
                raise TypeError("Unchanged needs an entry. For a key that has none, use Absent.")
            return {"key": to_json(entry.key), "revision": {"eq": entry.revision}}
        case Fence(lock, token):
            return {"fence": {"lock": lock, "token": token}}
    raise TypeError(f"A {type(condition).__name__} is no condition. For a lock, pass its fence.")
