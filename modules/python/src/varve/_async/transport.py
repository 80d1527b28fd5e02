"""Sends requests to the nodes, and retries them. See Varve's "Protocol of client libraries"."""

import itertools
import math
import os
import random
import re
import ssl
import time
import weakref
from collections.abc import Awaitable, Callable, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from typing import Any, TypeVar

from .._errors import (
    UnauthenticatedError,
    UnavailableError,
    UnknownOutcomeError,
    VarveError,
    unavailable,
)
from .._json import JsonDefault
from .._messages import Request, Response, post
from .._model import Json, duration
from .._with_asyncio import IS_ASYNC, Mutex, current_loop, is_running, sleep
from .connections import Connections

T = TypeVar("T")

# A canceled call leaves a node that has answered no call for this long.
_SILENT_SECONDS = 1

_TOKEN = re.compile("[!-~]+")

# The refusals that only the write itself can cause. Each proves that no attempt was applied.
_VERDICTS = frozenset(
    {
        "PRECONDITION_FAILED",
        "NOT_A_NUMBER",
        "NUMBER_OUT_OF_RANGE",
        "JOB_LOST",
        "LOCK_LOST",
        "WRONG_STEP",
        "TRANSACTION_CONFLICT",
        "TRANSACTION_EXPIRED",
        "TRANSACTION_FINISHED",
        "TRANSACTION_NOT_FOUND",
    }
)


class Backoff:
    """Pauses that double from 50 ms to 2 s, for up to `seconds` in all."""

    def __init__(self, seconds: float = float("inf")) -> None:
        self._deadline = time.monotonic() + seconds
        self._pause = 0.025

    def next(self, error: BaseException | None) -> float | None:
        """Returns the pause before the next attempt, or None if the time is used up."""
        self._pause = min(2 * self._pause, 2)
        pause = max(self._pause * random.uniform(0.5, 1), getattr(error, "retry_after", 0))
        return pause if time.monotonic() + pause < self._deadline else None


@dataclass
class _ClientId:
    text: str
    replace_at: float
    free: list[tuple[int, int]] = field(default_factory=list)
    slots: "itertools.count[int]" = field(default_factory=itertools.count)


class _Call:
    """A call id, with what is known about the attempts that have carried it."""

    def __init__(self, client: _ClientId, authorization: str) -> None:
        try:
            self._slot, last = client.free.pop()
        except IndexError:
            self._slot, last = next(client.slots), 0
        self._client, self._sequence = client, last + 1
        self.authorization: str | None = authorization  # of the first attempt
        self.id = f"{client.text}.{self._slot}.{self._sequence}"
        self._was_sent = self.may_have_run = False

    def release(self) -> None:
        self._client.free.append((self._slot, self._sequence))

    def needs_new_id(self, error: VarveError, seconds: float) -> bool:
        """Notes a failed attempt. Returns True if nothing was or will be written under this id."""
        if error.code == "CLIENT_EXPIRED":
            self._client.replace_at = 0
            is_of_old_store = error.problem.get("storeAgeMs", float("inf")) <= 1000 * seconds
            self.may_have_run = self._was_sent or is_of_old_store or "outcome" in error.problem
            return not self.may_have_run
        if error.code == "CALL_FINISHED":
            self.may_have_run = "outcome" in error.problem
            return not self.may_have_run
        is_unknown = isinstance(error, UnavailableError) and error.may_have_run
        self._was_sent |= is_unknown or error.status != 0
        self.may_have_run = (self.may_have_run or is_unknown) and error.code not in _VERDICTS
        return False


class Transport:
    def __init__(
        self,
        urls: Sequence[str],
        token: Callable[[], str] | None,
        tls: ssl.SSLContext,
        timeout: float,
        retry_for: float,
        json_default: JsonDefault,
    ) -> None:
        self._urls, self._token, self._tls = [url.rstrip("/") for url in urls], token, tls
        self.timeout, self.retry_for, self.json_default = timeout, retry_for, json_default
        self._node = 0
        self._unanswered_since = math.inf
        self.is_closed = False
        self.start_anew()
        _transports.add(self)

    def start_anew(self) -> None:
        """Forgets the state that a forked process must not share with its parent."""
        self._client_id = _ClientId("", 0)
        self._given_up: list[_Call] = []
        self._writes = 0
        self._loop: Any = None
        self._connect_anew()

    def _connect_anew(self) -> None:
        self._connections = Connections(self._urls, self._tls, self._authorization)
        self._mutex = Mutex()

    def _enter_loop(self) -> None:
        """Connections belong to one event loop, so another loop needs new ones."""
        loop = current_loop()
        if self._loop not in (loop, None):
            if is_running(self._loop):
                raise RuntimeError("Another event loop uses this client. Give each loop its own.")
            self._connect_anew()
        self._loop = loop

    async def aclose(self) -> None:
        self._enter_loop()
        self.is_closed = True
        await self._connections.aclose()

    def avoid(self, node: int | None = None) -> None:
        """Makes later requests go to another node than `node`, or than the current node."""
        if node in (None, self._node):
            self._connections.retire(self._urls[self._node])
            self._node = (self._node + 1) % len(self._urls)
            self._unanswered_since = math.inf

    def waiting(self, stream: Response) -> AbstractContextManager[None]:
        """Has a wait for more of a stream aborted if its node is silent."""
        return self._connections.waiting(stream.url, stream.headers.get("varve-node"))

    async def attempt(self, request: Request, authorization: str | None = None) -> Response:
        """Sends a request once, and returns a successful response."""
        if self.is_closed:
            raise VarveError("CLOSED", "The client is closed.")
        self._enter_loop()
        node, timeout = self._node, request.timeout
        if authorization is None:
            authorization = self._authorization()
        if timeout is None:
            timeout = self.timeout + (len(request.body) >> 20)
            if self._unanswered_since == math.inf:
                self._unanswered_since = time.monotonic()
        try:
            response = await self._connections.send(
                self._urls[node], request, authorization, timeout
            )
        except VarveError as error:
            if error.status:
                self._unanswered_since = math.inf
            if isinstance(error, UnavailableError) and (error.status == 0 or error.status >= 500):
                self.avoid(node)
            raise
        except BaseException as error:
            # An application whose deadline is shorter than ours would never leave a silent node.
            is_canceled = not isinstance(error, Exception)
            if is_canceled and self._is_silent(request):
                self.avoid(node)
            raise
        self._unanswered_since = math.inf
        return response

    def _is_silent(self, request: Request) -> bool:
        unanswered_seconds = time.monotonic() - self._unanswered_since
        return request.timeout is None and unanswered_seconds >= _SILENT_SECONDS

    def _authorization(self) -> str:
        if self._token is None:
            return ""
        try:
            token = self._token().strip()
        except KeyboardInterrupt:
            raise
        except BaseException as cause:
            # The message of any other error may quote a secret.
            reason = cause if isinstance(cause, FileNotFoundError) else type(cause).__name__
            detail = f"Cannot get the token ({reason})."
            raise unavailable("NO_TOKEN", detail, may_have_run=False) from cause
        if not isinstance(token, str) or not _TOKEN.fullmatch(token):
            raise unavailable("NO_TOKEN", "The token is empty or malformed.", may_have_run=False)
        return "Bearer " + token

    async def send(self, request: Request) -> Response:
        """Sends a request that is safe to repeat."""
        return await self.retry(lambda: self.attempt(request))

    async def send_once(self, request: Request) -> Response:
        """Sends a write that takes no call id. Repeats it only if it has certainly not run."""

        async def attempt() -> Response:
            try:
                return await self.attempt(request)
            except UnavailableError as error:
                if error.may_have_run:
                    raise _unknown_outcome(error) from error
                raise

        return await self.retry(attempt)

    async def retry(self, attempt: Callable[[], Awaitable[T]]) -> T:
        backoff, refusals = Backoff(self.retry_for), 0
        while True:
            try:
                return await attempt()
            except (UnavailableError, UnauthenticatedError) as error:
                # A token may just have been renewed, and another node has another certificate.
                refusals += error.status == 401 or error.code == "TLS_FAILED"
                pause = backoff.next(error)
                if pause is None or refusals > len(self._urls) or error.code == "RESPONSE_EXPIRED":
                    raise
            await sleep(pause)

    async def write(self, request: Request) -> Json:
        """Sends a write with a call id, so that the server applies the write once."""
        if IS_ASYNC and self._writes:
            await sleep(0)  # lets a write that was just canceled give itself up
        self._writes += 1
        try:
            return await self._write(request)
        finally:
            self._writes -= 1

    async def _write(self, request: Request) -> Json:
        call: _Call | None = None

        async def attempt() -> Json:
            nonlocal call
            while True:
                authorization = self._authorization()
                call = call or await self._begin_call(authorization)
                started = time.monotonic()
                try:
                    request.headers["Varve-Call-Id"] = call.id
                    result: Json = (await self.attempt(request, authorization)).json()
                    return result
                except VarveError as error:
                    if not call.needs_new_id(error, time.monotonic() - started):
                        raise
                    call.release()
                    call = None
                    if error.code == "CLIENT_EXPIRED":
                        raise unavailable(error.code, error.detail, may_have_run=False) from error

        try:
            result = await self.retry(attempt)
        except VarveError as error:
            if call and call.may_have_run:
                self._given_up.append(call)
                raise _unknown_outcome(error) from error
            if call:
                call.release()
            raise
        except BaseException:  # canceled or interrupted, while the request may be on its way
            if call:
                self._given_up.append(call)
            raise
        if call:
            call.release()
        return result

    async def _begin_call(self, authorization: str) -> _Call:
        self._enter_loop()
        if self._given_up:
            await self.fence()
        if time.monotonic() >= self._client_id.replace_at:
            async with self._mutex:
                now = time.monotonic()
                if now >= self._client_id.replace_at:
                    ttl = duration(min(max(600, 3 * (self.retry_for + self.timeout)), 86_400))
                    issued = (await self.attempt(post("/v1/clients", {"ttl": ttl}))).json()
                    self._client_id = _ClientId(issued["id"], now + issued["ttlMs"] / 2000)
        return _Call(self._client_id, authorization)

    async def fence(self) -> None:
        """Ensures that the writes which this client has given up can no longer be applied."""
        if not self._given_up:
            return
        async with self._mutex:
            while self._given_up:
                await self._send_fence(self._given_up[0])
                del self._given_up[0]

    async def _send_fence(self, call: _Call) -> None:
        """Only the caller of a write can fence it, so the token of the write is tried first."""
        request = post("/v1/txn", {})
        request.headers["Varve-Call-Id"] = call.id
        try:
            await self.attempt(request, call.authorization)
        except VarveError as error:
            if call.authorization and (error.status == 401 or error.code == "CLIENT_EXPIRED"):
                call.authorization = None
                await self._send_fence(call)
            elif error.status not in (403, 410):
                raise


def _unknown_outcome(error: VarveError) -> UnknownOutcomeError:
    detail = f"The write may or may not have been applied. {error.detail}"
    return UnknownOutcomeError(error.code, detail, error.status, error.problem)


_transports: "weakref.WeakSet[Transport]" = weakref.WeakSet()


def _after_fork() -> None:
    for transport in _transports:
        transport.start_anew()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
