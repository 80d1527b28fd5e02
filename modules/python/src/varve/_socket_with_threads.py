"""The socket for frames of the blocking client. `_socket_with_asyncio` has the same names."""

import contextlib
import selectors
import socket
import ssl
import threading
import time

from ._frames import TICK_SECONDS, Call, Session

_WOULD_BLOCK = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)
_READ_BYTES = 64 << 10

# Unlike the default selector, these need no file descriptor, which a forked process would share.
_Selector = getattr(selectors, "PollSelector", selectors.SelectSelector)


class Socket:
    """Has no thread of its own: one waiting caller reads for all, and wakes the others.

    The last caller to wake up sends the calls that have gathered. The socket never blocks, and is
    used only under the lock, because two threads must not use one TLS connection at a time.
    """

    def __init__(self, session: Session) -> None:
        self.session = session
        self._lock = threading.RLock()
        self._socket: socket.socket | None = None
        self._selector = _Selector()
        self._unwritten = b""
        self._callers: set[int] = set()
        self._reader: Call | None = None
        self._waking: set[Call] = set()
        self._expired = 0.0

    def open(self, tls: ssl.SSLContext, seconds: float) -> None:
        session, uri, deadline = self.session, self.session.uri, time.monotonic() + seconds
        wire = socket.create_connection((uri.host, uri.port), seconds)
        wire.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, True)
        wire = tls.wrap_socket(wire, server_hostname=uri.host) if uri.secure else wire
        wire.setblocking(False)
        self._selector.register(wire, selectors.EVENT_READ)
        self._socket = wire
        while not (session.is_open or session.is_retired) and time.monotonic() < deadline:
            with self._lock:
                self._write()
            self._selector.select(TICK_SECONDS)
            with self._lock:
                self._read()

    def run(self, call: Call) -> None:
        """Returns when the call is settled, or at once if it cannot be sent."""
        session, caller = self.session, threading.get_ident()
        if caller in self._callers:  # the handler of a signal, or a finalizer
            return
        try:
            self._callers.add(caller)
            with self._lock:
                if not session.waiting and call.started - session.used > TICK_SECONDS:
                    self._read()  # the server may have closed the connection meanwhile
                if not session.add(call):
                    return
                gate = self._take_turn(call)
            while not call.is_settled:
                if gate is None:
                    is_readable = bool(self._selector.select(TICK_SECONDS))
                else:  # the handler of a signal can keep the reader from reading
                    is_readable = not gate.acquire(timeout=5 * TICK_SECONDS)
                with self._lock:
                    self._waking.discard(call)
                    call.wake = None
                    if is_readable:
                        self._read()
                    if not call.is_settled:
                        self._expire()
                        gate = self._take_turn(call)
        finally:
            try:
                with self._lock:
                    self._leave(call)
            finally:
                self._callers.discard(caller)

    def _take_turn(self, call: Call) -> "threading.Lock | None":
        """Returns the lock on which the caller must sleep, or None if the caller must read."""
        if not self._waking or self._reader is call:
            self._write()
        self._reader = self._reader or call
        if self._reader is call:
            return None
        gate = threading.Lock()
        gate.acquire()

        def wake() -> None:
            call.wake = None
            self._waking.add(call)
            gate.release()

        call.wake = wake
        return gate

    def _leave(self, call: Call) -> None:
        call.wake = None
        self.session.settle(call)
        self._waking.discard(call)
        if self._reader is call:
            self._reader = None
        if self._reader is None and not self._waking and self.session.waiting:
            heir = next(iter(self.session.waiting))
            if heir.wake:
                heir.wake()
        if not self._waking:
            self._write()

    def _expire(self) -> None:
        if (now := time.monotonic()) - self._expired >= TICK_SECONDS / 2:
            self._expired = now
            self.session.expire()
            self._write()

    def _write(self) -> None:
        if self.session.is_over:
            self._disconnect()
        elif self._socket:
            try:
                self._unwritten += self.session.data_to_send()
                if self._unwritten:
                    self._unwritten = self._unwritten[self._socket.send(self._unwritten) :]
            except _WOULD_BLOCK:
                pass
            except BaseException as error:
                self._fail(error)

    def _read(self) -> None:
        try:
            if self._socket and (data := self._socket.recv(_READ_BYTES)):
                self.session.receive(data)
            else:
                self.close("has closed the connection")
        except _WOULD_BLOCK:
            pass
        except BaseException as error:
            self._fail(error)

    def _fail(self, error: BaseException) -> None:
        """Closes the socket. After an interrupt too, it is unknown which bytes have passed."""
        self.close(f"has not responded ({type(error).__name__})")
        if not (isinstance(error, OSError) and error.errno):  # as from the handler of a signal
            raise error

    def _disconnect(self) -> None:
        wire, self._socket = self._socket, None
        if wire:
            with wire, contextlib.suppress(OSError):
                wire.shutdown(socket.SHUT_RDWR)  # wakes the reader

    def retire(self) -> None:
        """Takes no more calls, and closes the socket once nobody waits."""
        with self._lock:
            self.session.is_retired = True
            self._write()

    def close(self, reason: str = "has not responded") -> None:
        with self._lock:
            self.session.end(reason)
            self._disconnect()
