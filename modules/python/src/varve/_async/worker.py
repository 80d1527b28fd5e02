"""Runs the jobs of a queue."""

import os
import re
from collections.abc import Awaitable, Callable
from typing import Self

from .._errors import (
    ConflictError,
    RejectedError,
    UnavailableError,
    UnknownOutcomeError,
    VarveError,
    finished,
)
from .._model import Job, Json, job_of
from .._with_asyncio import Event, Task, is_canceled
from .leases import Lease, Wait, hand_back, log
from .transaction import Transaction, transact
from .transport import Backoff, Transport, get

_MAX_ERROR_CHARS = 1000


class Worker:
    """Runs the jobs of a queue in the background, while its `with` block lasts.

    The end of the block waits for the jobs that are running.
    """

    def __init__(
        self,
        transport: Transport,
        queue: str,
        handler: Callable[[Job, Transaction], Awaitable[object]],
        concurrency: int,
        lease: float,
        max_attempts: int,
    ) -> None:
        self._transport, self._queue, self._handler = transport, queue, handler
        self._concurrency, self._lease, self._max_attempts = concurrency, lease, max_attempts
        self._waits: dict[Wait, None] = {}
        self._stopping = Event()
        self._tasks: list[Task] = []

    async def __aenter__(self) -> Self:
        # Otherwise a wrong address or token would look like an empty queue.
        await Wait(self._transport, "queue", self._queue, self._lease).require_rights()
        limits = (await self._transport.send(get("/v1/limits", {}))).json()
        self._timeout = _seconds(limits["transactionMaxTimeout"])
        self._process = os.getpid()
        self._tasks = [Task(self._work) for _ in range(self._concurrency)]
        return self

    async def __aexit__(self, *_: object) -> None:
        if self._process != os.getpid():
            return
        self.stop()
        for wait in list(self._waits):
            if self._take(wait):
                await wait.withdraw()
        for task in self._tasks:
            await task.join()

    def stop(self) -> None:
        """Makes `wait` return, for example from the handler of a signal."""
        self._stopping.set()

    async def wait(self) -> None:
        """Waits until `stop` is called, or the client is closed."""
        while not self._transport.is_closed and not await self._stopping.wait_for(1):
            pass

    def _take(self, wait: Wait) -> bool:
        """Returns True once for each wait. That caller runs its job, or withdraws it."""
        return self._waits.pop(wait, False) is None

    async def _work(self) -> None:
        backoff = Backoff()
        while not self._transport.is_closed:
            wait = Wait(self._transport, "queue", self._queue, self._lease)
            self._waits[wait] = None
            if self._stopping.is_set():
                self._take(wait)
                return
            try:
                granted = await wait.run("claim", {}, float("inf"))
            except Exception as error:
                if self._take(wait):
                    log.error("Cannot claim a job of %s; trying again. %s", self._queue, error)
                    await self._stopping.wait_for(backoff.next(error) or 0)
                continue
            if self._stopping.is_set() and self._take(wait):
                await wait.withdraw()
            elif granted and self._take(wait):
                backoff = Backoff()
                await self._deliver(granted[0]["jobs"][0], granted[1])

    async def _deliver(self, member: Json, start: float) -> None:
        job = job_of(member)
        identity = {"queue": self._queue, "receipt": member["receipt"]}
        lease = Lease(self._transport, "/v1/queues/renew", identity, self._lease, start)

        async def run(transaction: Transaction) -> None:
            finished(await self._handler(job, transaction))
            transaction._write({"acknowledge": identity})

        try:
            await transact(self._transport, run, self._timeout)
        except BaseException as error:  # a worker outlives even the sys.exit of its handler
            if is_canceled():
                raise
            log.warning("Job %s of %s has failed.", job.id, self._queue, exc_info=True)
            verb, fields = self._verdict(error)
            await hand_back(self._transport, f"/v1/queues/{verb}", identity | fields, self._lease)
        finally:
            lease.end()

    def _verdict(self, error: BaseException) -> tuple[str, Json]:
        """Returns the call that ends a failed delivery. A fault of Varve uses up no attempt."""
        if isinstance(error, UnavailableError | UnknownOutcomeError | ConflictError) or (
            isinstance(error, VarveError) and error.code in ("DISK_FULL", "TRANSACTION_NOT_FOUND")
        ):
            return "release", {"delay": "PT1S"}
        text = f"{type(error).__name__}: {error}"[:_MAX_ERROR_CHARS]
        attempts = 1 if isinstance(error, RejectedError) else self._max_attempts
        return "fail", {"error": text.encode(errors="replace").decode(), "maxAttempts": attempts}


def _seconds(duration: str) -> float:
    units = {"H": 3600, "M": 60, "S": 1}
    return sum(float(n) * units[unit] for n, unit in re.findall(r"([\d.]+)([HMS])", duration))
