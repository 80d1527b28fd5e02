"""Live configuration that reports back. See "Reports" in Varve's HTTP API."""

import os
import socket
import sys
import uuid
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Generic, Self, TypeVar

from .._callbacks import finished, message_of
from .._errors import HistoryGoneError, RejectedError
from .._messages import get, post
from .._model import Bounds, Entry, Json, entry_of
from .._with_asyncio import IS_ASYNC, Event, Mutex, Task, shielded
from .transaction import log
from .transport import Backoff, Transport
from .watch import Watch

T = TypeVar("T")

_REPORT_SECONDS = 5
_MAX_REASON_CHARS = 256


class Configuration(Generic[T]):
    """Follows the keys of a prefix while its `with` block lasts, and reports each verdict."""

    def __init__(
        self,
        transport: Transport,
        prefix: str,
        parse: Callable[[Mapping[str, Entry]], T],
        optional: bool,
    ) -> None:
        self._transport, self._prefix, self._parse = transport, prefix, parse
        self._is_optional = optional
        self._status: Json = {}
        self._is_closed = False
        self._follower: Task | None = None

    @property
    def current(self) -> T:
        """The newest configuration that was accepted. A forked process follows by itself."""
        if "appliedRevision" not in self._status:
            raise RuntimeError("The configuration is not loaded. Use it in a with block.")
        if self._process != os.getpid() and not self._is_closed:
            self._name_instance()
            self._start()
        if not self._is_closed and self._follower and not self._follower.is_running:
            raise RuntimeError(
                "The configuration is no longer followed, because its client is closed, or its"
                " task was canceled."
            )
        return self._current

    async def __aenter__(self) -> Self:
        if self._follower:
            raise RuntimeError("A configuration runs only once. Ask the client for a new one.")
        self._name_instance()
        try:
            self._apply(await self._read())
        finally:
            await self._report()
        self._start()
        return self

    async def __aexit__(self, *_: object) -> None:
        self._is_closed = True
        if self._process == os.getpid():
            self._watch._is_closed = True
            if self._follower:
                self._follower.cancel()
            self._stopped.set()
            await shielded(self._report)

    def _name_instance(self) -> None:
        self._process, self._mutex, self._stopped = os.getpid(), Mutex(), Event()
        program = Path(sys.argv[0]).stem[:40]
        self._instance = f"{program}@{socket.gethostname()[:64]}/{uuid.uuid4().hex[:8]}"

    def _start(self) -> None:
        self._watch = Watch(self._transport, Bounds.of(self._prefix), self._position)
        self._follower = Task(self._follow)
        Task(self._keep_reporting)

    async def _read(self) -> dict[str, Entry]:
        entries: dict[str, Entry] = {}
        query = Bounds.of(self._prefix).query()
        while query:
            response = await self._transport.send(get("/v1/entries", query))
            page = response.json()
            for entry in map(entry_of, page["entries"]):
                if isinstance(entry.key, str):
                    entries[entry.key.removeprefix(self._prefix)] = entry
            query = {"pageToken": page["nextPageToken"]} if "nextPageToken" in page else {}
        self._revision = page["revision"]
        self._position = f"{response.headers['varve-store-id']}-{self._revision}"
        return entries

    def _apply(self, entries: dict[str, Entry]) -> None:
        revision = self._revision
        try:
            if not entries and not self._is_optional:
                raise RejectedError("The prefix has no keys.")
            self._current = finished(self._parse(entries))
            self._status = {"state": "APPLIED", "revision": revision, "appliedRevision": revision}
        except BaseException as error:  # also the sys.exit of a parser
            if IS_ASYNC and isinstance(error, KeyboardInterrupt):
                raise  # the event loop runs in the thread that gets the signals
            # The message of any other error may quote a value.
            is_safe = isinstance(error, RejectedError)
            kind = type(error).__name__
            reason = message_of(error) if is_safe else f"Parsing has failed with {kind}."
            reason = "".join(c if c.isprintable() else " " for c in reason[:_MAX_REASON_CHARS])
            log.error("Revision %s of %s is rejected. %s", revision, self._prefix, reason)
            verdict = {"state": "REJECTED", "revision": revision, "reason": reason or "Rejected."}
            self._status = self._status | verdict
            if "appliedRevision" not in self._status:
                raise

    async def _follow(self) -> None:
        backoff = Backoff()
        while not self._is_closed and not self._transport.is_closed:
            try:
                await self._await_change()
                entries = await self._read()
                if not self._is_closed:
                    self._apply(entries)
                    await self._report()
                backoff = Backoff()
            except Exception as error:
                if not self._is_closed and not self._transport.is_closed:
                    log.warning("Cannot follow %s; trying again. %s", self._prefix, error)
                await self._stopped.wait_for(backoff.next(error) or 0)

    async def _await_change(self) -> None:
        self._watch = Watch(self._transport, Bounds.of(self._prefix), self._position)
        try:
            async with self._watch as commits:
                await anext(commits, None)
        except HistoryGoneError:
            log.info("The history of %s has a gap, so its keys are read anew.", self._prefix)

    async def _keep_reporting(self) -> None:
        while not await self._stopped.wait_for(_REPORT_SECONDS) and not self._transport.is_closed:
            await self._report()

    async def _report(self) -> None:
        async with self._mutex:  # an older report must not arrive after a newer report
            if not self._status:
                return
            body = self._status | {"instance": self._instance, "prefixes": [self._prefix]}
            if self._is_closed:
                body["state"] = "STOPPED"
            try:
                await self._transport.attempt(post("/v1/reports", body, _REPORT_SECONDS))
            except Exception as error:
                log.warning("Cannot report the configuration of %s. %s", self._prefix, error)
