"""Waits for locks and jobs, and renews their leases. See Varve's "Locks and queues"."""

import os
import socket
import time
import uuid
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager

from .._callbacks import finished
from .._errors import LeaseLostError, UnauthenticatedError, UnavailableError, VarveError
from .._messages import post
from .._model import Duration, Json, duration
from .._model import seconds as to_seconds
from .._operations import Fence
from .._with_asyncio import Event, Task, failure_of, shielded, sleep
from .transaction import log, release_after_commit, require_released
from .transport import Backoff, Transport

_POLL_SECONDS = 10
_HAND_BACK_SECONDS = 5

# The holder gives a lease up before the server does, because their clocks may run apart.
_TRUSTED_PART = 0.9


def process_name() -> str:
    return f"{socket.gethostname()} pid {os.getpid()}"


async def hand_back(transport: Transport, path: str, body: Json, lease: float) -> None:
    """Gives a lock or a job to others, even in a canceled task. Otherwise its lease expires."""

    async def send() -> None:
        backoff = Backoff(min(lease, _HAND_BACK_SECONDS))
        while True:
            try:
                await transport.fence()
                await transport.attempt(post(path, body, timeout=min(transport.timeout, 3)))
                return
            except VarveError as error:
                pause = backoff.next(error) if isinstance(error, UnavailableError) else None
                if pause is None:
                    if not isinstance(error, LeaseLostError):
                        log.warning("Cannot send %s, so the lease has to expire. %s", path, error)
                    return
            await sleep(pause)

    await shielded(send)


def checked_lease(lease: Duration) -> float:
    return to_seconds(lease, "lease", 1, 365 * 86_400)


class Wait:
    """One wait for a lock or a job. Its requests have one id, so they keep their place in line."""

    def __init__(self, transport: Transport, kind: str, name: str, lease: float) -> None:
        self._transport, self._path, self._lease = transport, f"/v1/{kind}s/", lease
        self._identity = {kind: name, "requestId": str(uuid.uuid4())}
        self._is_withdrawn = False

    async def run(self, verb: str, fields: Json, timeout: float) -> tuple[Json, float] | None:
        """Returns a grant and the start of its lease, or None. Waits through outages."""
        deadline = time.monotonic() + timeout
        body = self._identity | fields | {"lease": duration(self._lease)}
        backoff, was_refused = Backoff(), False
        while not self._is_withdrawn:
            sent = time.monotonic()
            wait = min(max(deadline - sent, 0), _POLL_SECONDS)
            body["maxWait"] = duration(wait)
            request = post(self._path + verb, body, wait + self._transport.timeout)
            try:
                grant = (await self._transport.attempt(request)).json()
                backoff, was_refused = Backoff(), False
                if grant.get("acquired") or grant.get("jobs"):
                    start = sent + grant["waitedMs"] / 1000
                    if time.monotonic() - start < self._lease / 2:
                        return grant, start
                    continue  # the same request starts the lease anew
            except (UnavailableError, UnauthenticatedError) as error:
                is_refusal = error.status == 401 or error.code == "TLS_FAILED"
                if time.monotonic() >= deadline or (is_refusal and was_refused):
                    raise
                was_refused = is_refusal
                await sleep(backoff.next(error) or 0)
                continue
            if time.monotonic() >= deadline:
                break
        return None

    async def require_rights(self) -> None:
        """Raises what a wait would raise for a wrong address, name or token."""
        await self._transport.send(post(self._path + "release", self._identity))

    async def withdraw(self) -> None:
        """Ends the wait on the server, and gives back what the wait has got."""
        self._is_withdrawn = True
        await hand_back(self._transport, self._path + "release", self._identity, self._lease)


class Lease:
    """Renews a lease in the background, until the lease is ended or lost."""

    def __init__(
        self,
        transport: Transport,
        path: str,
        identity: Json,
        seconds: float,
        start: float,
        on_lost: Callable[[], object] | None = None,
    ) -> None:
        self._transport, self._seconds, self._start = transport, seconds, start
        self._renewal = post(path, identity, timeout=min(transport.timeout, seconds / 6))
        self._on_lost = on_lost
        self._process = os.getpid()
        self._is_lost = False
        self._ended = Event()
        self._task = Task(self._renew)

    @property
    def is_of_this_process(self) -> bool:
        return self._process == os.getpid()

    @property
    def is_held(self) -> bool:
        self._is_lost |= self._transport.is_closed
        self._is_lost |= time.monotonic() >= self._start + _TRUSTED_PART * self._seconds
        return self.is_of_this_process and not (self._is_lost or self._ended.is_set())

    def end(self) -> None:
        self._ended.set()
        self._task.cancel()

    async def _renew(self) -> None:
        due = self._start + self._seconds / 3
        while not await self._ended.wait_for(due - time.monotonic()) and self.is_held:
            sent = time.monotonic()
            try:
                await self._transport.attempt(self._renewal)
                if self.is_held:
                    self._start, due = sent, sent + self._seconds / 3
            except LeaseLostError:
                self._is_lost = True
            except Exception:
                log.debug("Cannot renew a lease; trying again.", exc_info=True)
                due = time.monotonic() + min(self._seconds / 30, 0.5)
        if not self._ended.is_set() and (error := await failure_of(self._tell_loss)):
            log.error("The function on_lost has failed.", exc_info=error)

    async def _tell_loss(self) -> None:
        if self._on_lost:
            finished(self._on_lost())


class Lock:
    """A lock that this process has acquired.

    A process can pause for longer than its lease right after it has checked `is_held`. So guard
    writes to Varve with `fence`, and send `token` to other systems. Each holder has a higher token.
    """

    def __init__(self, name: str, token: int, lease: Lease) -> None:
        self.token = token
        self.fence = Fence(name, token)
        self._lease = lease

    @property
    def is_held(self) -> bool:
        """Whether the lock is neither released nor lost. A forked process does not hold it."""
        return self._lease.is_held


@asynccontextmanager
async def hold(
    transport: Transport,
    name: str,
    seconds: float,
    timeout: float,
    on_lost: Callable[[], object] | None,
) -> AsyncIterator[Lock]:
    async def release() -> None:
        if lease:
            lease.end()
            await hand_back(transport, "/v1/locks/release", identity, seconds)

    require_released(name)
    wait = Wait(transport, "lock", name, seconds)
    lease: Lease | None = None
    try:
        granted = await wait.run("acquire", {"owner": process_name()}, timeout)
        if granted is None:
            raise TimeoutError(f"Lock {name} was not free within {timeout} s.")
        token, start = granted[0]["token"], granted[1]
        identity = {"lock": name, "token": token}
        lease = Lease(transport, "/v1/locks/renew", identity, seconds, start, on_lost)
        yield Lock(name, token, lease)
        if lease.is_of_this_process and not lease.is_held:
            raise LeaseLostError("LOCK_LOST", f"Lock {name} was lost before its block ended.")
    finally:
        if lease is None:
            await wait.withdraw()
        elif lease.is_of_this_process and not release_after_commit(Fence(name, token), release):
            await release()
