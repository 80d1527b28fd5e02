"""A stream of commits that resumes by itself."""

import json
from collections.abc import AsyncGenerator
from contextlib import aclosing
from typing import Self

import httpx

from .._errors import UnavailableError, of_problem, unavailable
from .._messages import Response, get
from .._model import Bounds, Commit, Json, commit_of, duration, snapshot_of
from .._with_asyncio import sleep
from .transport import Backoff, Transport

_PROGRESS_SECONDS = 2


class Watch:
    """The commits that change a range of keys: in order, without gaps and without repeats.

    The watch begins with its `with` block, and waits through outages. Iterating raises
    `HistoryGoneError` if the server no longer has the next commit.
    """

    def __init__(
        self, transport: Transport, bounds: Bounds, after: int | str | None, snapshot: bool = False
    ) -> None:
        self._transport, self._bounds, self._position = transport, bounds, after
        self._has_snapshot = snapshot
        self._response: Response | None = None
        self._commits = self._follow()
        self._is_closed = self._is_read = False

    async def __aenter__(self) -> Self:
        if self._response:
            raise RuntimeError("The watch is already open.")
        self._commits, self._is_closed = self._follow(), False
        self._response = await self._connect()
        return self

    async def __aexit__(self, *_: object) -> None:
        self._is_closed = True
        if not self._is_read:  # or else the reader ends at the next line, and disconnects
            await self._commits.aclose()
            await self._disconnect()

    def __aiter__(self) -> Self:
        if self._is_closed:
            raise RuntimeError("The watch is closed. Iterate inside its with block.")
        return self

    async def __anext__(self) -> Commit:
        if self._is_read:
            raise RuntimeError("Another thread or task is reading this watch.")
        self._is_read = True
        try:
            return await anext(self._commits)
        except BaseException:  # a timeout or an interrupt ends the generator, but not the watch
            self._commits = self._follow()
            raise
        finally:
            self._is_read = False

    async def _connect(self) -> Response:
        query = self._bounds.query() | {"progress": duration(_PROGRESS_SECONDS)}
        if self._position is not None:
            query["after"] = self._position
        elif self._has_snapshot:
            query["snapshot"] = "true"
        request = get("/v1/watch", query)
        request.is_stream, request.timeout = True, 3 * _PROGRESS_SECONDS
        response = await self._transport.send(request)
        self._store = response.headers["varve-store-id"]
        if self._position is None and not self._has_snapshot:
            self._position = f"{self._store}-{response.headers['varve-durable-revision']}"
        return response

    async def _disconnect(self) -> None:
        response, self._response = self._response, None
        if response and response.stream:
            await response.stream.aclose()

    async def _follow(self) -> AsyncGenerator[Commit, None]:
        backoff = Backoff()
        while not self._is_closed:
            parts: list[Json] = []
            try:
                self._response = self._response or await self._connect()
                async with aclosing(self._events(self._response)) as events:
                    async for event in events:
                        if self._is_closed:
                            return
                        if commit := self._take(event, parts):
                            yield commit
                        if "progress" in event or commit:
                            backoff = Backoff()
            except UnavailableError as error:
                if self._response:
                    self._transport.avoid()
                await sleep(backoff.next(error) or 0)
            finally:
                await self._disconnect()

    def _take(self, event: Json, parts: list[Json]) -> Commit | None:
        """Returns the commit or the snapshot that an event completes, if any."""
        if "entry" in event:
            parts.append(event["entry"])
        elif "snapshotEnd" in event:
            self._position = position = f"{self._store}-{event['snapshotEnd']}"
            entries, parts[:] = parts[:], []
            return snapshot_of(self._bounds, entries, event["snapshotEnd"], position)
        elif "progress" in event and self._position is not None:
            self._position = f"{self._store}-{event['progress']}"
        elif "changes" in event:
            parts.append(event)
            if event.get("last", "part" not in event):
                self._position = position = f"{self._store}-{event['revision']}"
                whole, parts[:] = parts[:], []
                return commit_of(whole, position)
        return None

    async def _events(self, response: Response) -> AsyncGenerator[Json, None]:
        """Yields the lines of a stream, and raises an error at its end."""
        assert response.stream
        # The lines of httpx also end at U+2028 and other characters that a value may contain.
        chunks, rest = response.stream.aiter_bytes(), bytearray()
        while True:
            try:
                with self._transport.waiting(response):
                    chunk = await anext(chunks)
            except (httpx.RequestError, StopAsyncIteration) as cause:
                raise unavailable(
                    "NO_RESPONSE", "The watch has ended.", may_have_run=False
                ) from cause
            rest += chunk
            if b"\n" in chunk:
                *lines, rest = rest.split(b"\n")
                for event in map(json.loads, filter(None, lines)):
                    if "problem" in event:
                        raise of_problem(event["problem"]["status"], event["problem"])
                    yield event
