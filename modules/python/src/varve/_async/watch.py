"""A stream of commits that resumes by itself."""

import dataclasses
import json
from collections.abc import AsyncGenerator
from contextlib import aclosing
from typing import Self

import httpx

from .._errors import UnavailableError, of_problem, unavailable
from .._model import Bounds, Commit, Json, commit_of, duration
from .._with_asyncio import sleep
from .transport import Backoff, Transport, get

_PROGRESS_SECONDS = 2


class Watch:
    """The commits that change a range of keys: in order, without gaps and without repeats.

    The watch begins with its `with` block, and waits through outages. Iterating raises
    `HistoryGoneError` if the server no longer has the next commit.
    """

    def __init__(self, transport: Transport, bounds: Bounds, after: int | str | None) -> None:
        self._transport, self._bounds, self._position = transport, bounds, after
        self._response: httpx.Response | None = None
        self._commits = self._follow()
        self._is_closed = False

    async def __aenter__(self) -> Self:
        self._response = await self._connect()
        return self

    async def __aexit__(self, *_: object) -> None:
        self._is_closed = True
        await self._commits.aclose()
        if self._response:
            await self._response.aclose()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> Commit:
        try:
            return await anext(self._commits)
        except BaseException:  # a timeout or an interrupt ends the generator, but not the watch
            self._commits = self._follow()
            raise

    async def _connect(self) -> httpx.Response:
        query = self._bounds.query() | {"progress": duration(_PROGRESS_SECONDS)}
        if self._position is not None:
            query["after"] = self._position
        request = dataclasses.replace(
            get("/v1/watch", query), is_stream=True, timeout=3 * _PROGRESS_SECONDS
        )
        response = await self._transport.send(request)
        self._store = response.headers["Varve-Store-Id"]
        if self._position is None:
            self._position = f"{self._store}-{response.headers['Varve-Durable-Revision']}"
        return response

    async def _follow(self) -> AsyncGenerator[Commit, None]:
        backoff = Backoff()
        while not self._is_closed:
            parts: list[Json] = []
            try:
                self._response = self._response or await self._connect()
                async with aclosing(_events(self._response)) as events:
                    async for event in events:
                        if self._is_closed:
                            return
                        if "progress" in event:
                            self._position, backoff = (
                                f"{self._store}-{event['progress']}",
                                Backoff(),
                            )
                        elif "changes" in event:
                            parts.append(event)
                            if event.get("last", "part" not in event):
                                self._position = f"{self._store}-{event['revision']}"
                                yield commit_of(parts, self._position)
                                parts, backoff = [], Backoff()
            except UnavailableError as error:
                if self._response:
                    self._transport.avoid()
                await sleep(backoff.next(error) or 0)
            finally:
                if self._response:
                    await self._response.aclose()
                self._response = None


async def _events(response: httpx.Response) -> AsyncGenerator[Json, None]:
    """Yields the lines of a stream, and raises an error at its end."""
    rest = bytearray()
    try:
        # The lines of httpx also end at U+2028 and other characters that a value may contain.
        async for chunk in response.aiter_bytes():
            rest += chunk
            if b"\n" in chunk:
                *lines, rest = rest.split(b"\n")
                for event in map(json.loads, filter(None, lines)):
                    if "problem" in event:
                        raise of_problem(event["problem"]["status"], event["problem"])
                    yield event
    except httpx.RequestError as cause:
        raise unavailable("NO_RESPONSE", "The watch has broken.", may_have_run=False) from cause
    raise unavailable("NO_RESPONSE", "The server has ended the watch.", may_have_run=False)
