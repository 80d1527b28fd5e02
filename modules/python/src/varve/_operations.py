"""The operations and conditions of transactions. Durations are in seconds."""

from dataclasses import dataclass, field
from typing import TypeAlias

from ._model import Entry, Json, Key, Value, duration, encode, to_json


@dataclass(frozen=True)
class Get:
    """Reads a key. The result is an `Entry`, or None."""

    key: Key


@dataclass(frozen=True)
class Put:
    """Writes a key. Without `ttl`, the key does not expire."""

    key: Key
    value: Value = field(repr=False)
    ttl: float | None = None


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
class Enqueue:
    """Adds a job, which is ready after `delay`. The result is the id of the job."""

    queue: str
    value: Value = field(repr=False)
    delay: float = 0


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


Operation: TypeAlias = Get | Put | Delete | Add | Enqueue
Condition: TypeAlias = Exists | Absent | Unchanged | Fence


def _value(value: Value) -> Json:
    content, content_type = encode(value)
    return {"value": to_json(content), "contentType": content_type}


def operation_json(operation: Operation) -> Json:
    match operation:
        case Get(key):
            return {"get": {"key": to_json(key)}}
        case Put(key, value, ttl):
            expiry = {} if ttl is None else {"ttl": duration(ttl)}
            return {"put": {"key": to_json(key)} | _value(value) | expiry}
        case Delete(key):
            return {"delete": {"key": to_json(key)}}
        case Add(key, delta):
            return {"add": {"key": to_json(key), "delta": delta}}
        case Enqueue(queue, value, delay):
            wait = {"delay": duration(delay)} if delay else {}
            return {"enqueue": {"queue": queue} | _value(value) | wait}
    raise TypeError(f"A {type(operation).__name__} is no operation. Pass each Put by itself.")


def condition_json(condition: Condition) -> Json:
    match condition:
        case Exists(key) | Absent(key):
            return {"key": to_json(key), "exists": isinstance(condition, Exists)}
        case Unchanged(entry):
            return {"key": to_json(entry.key), "revision": {"eq": entry.revision}}
        case Fence(lock, token):
            return {"fence": {"lock": lock, "token": token}}
    raise TypeError(f"A {type(condition).__name__} is no condition. For a lock, pass its fence.")
