"""A WebSocket for frames, without its I/O. See Varve's "Protocol of client libraries"."""

import logging
import struct
import time
from collections import deque
from collections.abc import Callable

from websockets.client import ClientProtocol
from websockets.frames import Frame, Opcode
from websockets.uri import parse_uri

from ._errors import UnavailableError, unavailable
from ._messages import Request, Response

TICK_SECONDS = 0.1

_ROUTES = """
    GET /kv/{key}, PUT /kv/{key}, DELETE /kv/{key}, GET /entries, POST /txn, POST /batch, POST /pop,
    POST /transactions, GET /transactions/{id}/kv/{key}, GET /transactions/{id}/entries,
    POST /transactions/{id}/operations, POST /transactions/{id}/commit,
    POST /transactions/{id}/rollback, POST /locks/acquire, POST /locks/renew, POST /locks/release,
    POST /queues/add, POST /queues/claim, POST /queues/renew, POST /queues/acknowledge,
    POST /queues/fail, POST /queues/release
"""
_CODES = {
    (method, "/v1" + route): code
    for code, (method, route) in enumerate(map(str.split, _ROUTES.split(",")), start=1)
}
_KEY, _TRANSACTION, _QUERY = 1, 2, 3
_TAGS = {
    "Content-Type": 4,
    "Varve-Expires": 5,
    "Varve-Call-Id": 8,
    "Varve-Message": 11,
    "Varve-Step": 12,
    "Turn-Key": 13,
    "Turn-Wait": 14,
}
_NAMES = {
    4: "content-type",
    5: "varve-expires",
    19: "varve-store-id",
    22: "etag",
    24: "retry-after",
}
_MORE, _BROKEN_OFF = 0, 1
_NOT_RUN = (4000).to_bytes(2)
_MAX_BYTES = 32 << 10
_MAX_CALLS = 1024

# Proxies close a connection that has been idle for a minute.
_MAX_IDLE_SECONDS = 30

_head, _field = struct.Struct(">IHH"), struct.Struct(">BH").pack

# The library would log the token and the values.
_no_log = logging.Logger("varve.frames", logging.CRITICAL)


class Call:
    """A request as a frame. A settled call without an `outcome` has not run, and never will."""

    outcome: Response | UnavailableError | None = None
    is_settled = False
    wake: Callable[[], object] | None = None
    id = -1

    def __init__(self, code: int, content: bytes, timeout: float, may_queue: bool) -> None:
        self.code, self.content, self.may_queue = code, content, may_queue
        self.started = time.monotonic()
        self.deadline = self.started + timeout
        self.parts: list[bytes] = []


def call_of(request: Request, timeout: float) -> Call | None:
    """Returns None if the request cannot be a frame."""
    code = _CODES.get((request.method, request.route))
    subject, query, body = request.subject, request.query, request.body
    if code is None or len(subject) + len(query) + len(body) > _MAX_BYTES:
        return None
    parts: list[bytes] = []
    if subject:
        parts += _field(_KEY if "{key}" in request.route else _TRANSACTION, len(subject)), subject
    if query:
        parts += _field(_QUERY, len(query)), query.encode()
    for name, value in request.headers.items():
        if len(value) > _MAX_BYTES:
            return None
        parts += _field(_TAGS[name], len(value)), value.encode()
    parts += b"\0", body
    content = b"".join(parts)
    fits = _head.size + len(content) <= _MAX_BYTES
    return Call(code, content, timeout, request.timeout is None) if fits else None


class Session:
    """Turns calls into bytes, and settles them when their responses arrive. Not thread-safe."""

    def __init__(self, url: str, authorization: str) -> None:
        self.url, self.authorization = url, authorization
        self.uri = parse_uri(f"ws{url.removeprefix('http')}/v1/frames")
        self.node: str | None = None
        self.is_open = self.is_retired = False
        self.used = time.monotonic()
        self.waiting: dict[Call, None] = {}
        self.unsent: list[Call] = []
        self._queued: deque[Call] = deque()
        self._by_id: dict[int, Call] = {}
        self._free_ids = list(reversed(range(_MAX_CALLS)))
        self._received = b""
        self._protocol = ClientProtocol(self.uri, max_size=None, logger=_no_log)
        handshake = self._protocol.connect()
        if authorization:
            handshake.headers["Authorization"] = authorization
        self._protocol.send_request(handshake)

    @property
    def is_over(self) -> bool:
        """Whether the socket is no longer needed."""
        return self.is_retired and not self.waiting

    def add(self, call: Call) -> bool:
        """Returns False if the call has to be a request of its own."""
        self.is_retired |= not self.waiting and call.started - self.used > _MAX_IDLE_SECONDS
        # Waiting workers must leave ids to the other calls, and a renewal must not wait for one.
        if self.is_retired or not (call.may_queue or len(self._by_id) < _MAX_CALLS // 2):
            return False
        self.waiting[call] = None
        if self._free_ids:
            self._start(call, self._free_ids.pop())
        else:
            self._queued.append(call)
        return True

    def _start(self, call: Call, free_id: int) -> None:
        call.id = free_id
        self._by_id[free_id] = call
        self.unsent.append(call)

    def data_to_send(self) -> bytes:
        if self.unsent:
            frames = [_head.pack(4 + len(c.content), c.id, c.code) + c.content for c in self.unsent]
            self.unsent.clear()
            self._protocol.send_binary(b"".join(frames))
        return b"".join(self._protocol.data_to_send())

    def receive(self, data: bytes) -> None:
        self.used = time.monotonic()
        self._protocol.receive_data(data)
        for event in self._protocol.events_received():
            if not isinstance(event, Frame):
                self.node = event.headers.get("Varve-Node")
                if self._protocol.handshake_exc is None:
                    self._protocol.send_ping(b"")  # a proxy may hold messages back
            elif event.opcode is Opcode.BINARY or event.opcode is Opcode.CONT:
                self._read_frames(self._received + event.data)
            elif event.opcode is Opcode.PONG:
                self.is_open = True
            elif event.opcode is Opcode.CLOSE:
                self.end("has closed the connection", event.data[:2] != _NOT_RUN)
        if self._protocol.handshake_exc or self._protocol.parser_exc:
            self.end("has broken the protocol")

    def _read_frames(self, data: bytes) -> None:
        at, size = 0, len(data)
        while at + _head.size <= size:
            length, call_id, status = _head.unpack_from(data, at)
            if (end := at + 4 + length) > size:
                break
            at += _head.size
            headers = {}
            while tag := data[at]:
                start, at = at + 3, at + 3 + (data[at + 1] << 8 | data[at + 2])
                if tag in _NAMES:
                    headers[_NAMES[tag]] = data[start:at].decode("latin-1")
            call, body, at = self._by_id[call_id], data[at + 1 : end], end
            if status == _MORE:
                call.parts.append(body)
                continue
            self._release(call_id)
            if status == _BROKEN_OFF:
                self.settle(call, self._failure("has broken its response off"))
            else:
                content = b"".join([*call.parts, body]) if call.parts else body
                self.settle(call, Response(status, headers, content))
        self._received = data[at:]

    def _release(self, call_id: int) -> None:
        del self._by_id[call_id]
        while self._queued:
            if not (call := self._queued.popleft()).is_settled:
                self._start(call, call_id)
                return
        self._free_ids.append(call_id)

    def settle(self, call: Call, outcome: Response | UnavailableError | None = None) -> None:
        """Ends the wait for a call. Its id stays in use until its response arrives."""
        if not call.is_settled:
            call.outcome, call.is_settled = outcome, True
            self.waiting.pop(call, None)
            if call.wake:
                call.wake()

    def expire(self) -> None:
        """Fails the calls whose time is over, which may well be a fault of the connection."""
        now = time.monotonic()
        for call in [call for call in self.waiting if call.deadline <= now]:
            self.is_retired = True
            self.settle(call, self._failure("has not responded in time"))

    def end(self, reason: str, may_have_run: bool = True) -> None:
        """Settles all calls."""
        self.is_retired = True
        unsent, self.unsent = set(self.unsent), []
        self._queued.clear()
        for call in list(self.waiting):
            was_sent = may_have_run and call.id >= 0 and call not in unsent
            self.settle(call, self._failure(reason) if was_sent else None)

    def _failure(self, reason: str) -> UnavailableError:
        detail = f"{self.uri.host}:{self.uri.port} {reason}."
        return unavailable("NO_RESPONSE", detail, may_have_run=True)
