"""The socket for frames of the asyncio client. `_socket_with_threads` has the same names."""

import asyncio
import ssl
from typing import cast

from ._frames import TICK_SECONDS, Call, Session

# With so many calls sent early, the server works while the event loop makes the other calls.
_BATCH_CALLS = 16


class Socket(asyncio.Protocol):
    """Sends the calls that one round of the event loop makes as one message."""

    def __init__(self, session: Session) -> None:
        self.session = session
        self._loop = asyncio.get_running_loop()
        self._opened = asyncio.Event()
        self._wire: asyncio.Transport | None = None
        self._ticks = False

    async def open(self, tls: ssl.SSLContext, seconds: float) -> None:
        uri = self.session.uri
        async with asyncio.timeout(seconds):
            context = tls if uri.secure else None
            await self._loop.create_connection(lambda: self, uri.host, uri.port, ssl=context)
            await self._opened.wait()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._wire = cast(asyncio.Transport, transport)
        self._flush()

    def data_received(self, data: bytes) -> None:
        self.session.receive(data)
        if self.session.is_open:
            self._opened.set()
        self._flush()

    def connection_lost(self, _: Exception | None) -> None:
        self.session.end("has closed the connection")
        self._opened.set()

    async def run(self, call: Call) -> None:
        """Returns when the call is settled, or at once if it cannot be sent."""
        session = self.session
        if not session.add(call):
            self._flush()
            return
        if len(session.unsent) == 1:
            self._loop.call_soon(self._flush)
        elif len(session.unsent) == _BATCH_CALLS:
            self._flush()
        if not self._ticks:
            self._ticks = True
            self._loop.call_later(TICK_SECONDS, self._tick)
        settled = self._loop.create_future()
        call.wake = lambda: None if settled.done() else settled.set_result(None)
        try:
            await settled
        finally:
            session.settle(call)
            call.wake = None

    def _flush(self) -> None:
        if self._wire and not self._wire.is_closing():
            if self.session.is_over:
                self._wire.abort()
            elif data := self.session.data_to_send():
                self._wire.write(data)

    def _tick(self) -> None:
        self.session.expire()
        self._flush()
        self._ticks = bool(self.session.waiting)
        if self._ticks:
            self._loop.call_later(TICK_SECONDS, self._tick)

    def retire(self) -> None:
        """Takes no more calls, and closes the socket once nobody waits."""
        self.session.is_retired = True
        self._flush()

    def close(self, reason: str = "has not responded") -> None:
        self.session.end(reason)
        self._flush()
