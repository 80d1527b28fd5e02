"""Runs the jobs of a queue."""

import os
import re
from collections.abc import Callable
from typing import Self

from .._callbacks import message_of
from .._errors import (
    ConflictError,
    RejectedError,
    UnavailableError,
    UnknownOutcomeError,
    VarveError,
)
from .._messages import get
from .._model import Job, Json, job_of
from .._with_asyncio import Event, Task, failure_of, result_of
from .leases import Lease, Wait, hand_back
from .transaction import Transaction, log, transact
from .transport import Backoff, Transport

_MAX_ERROR_CHARS = 1000
_BROKEN = "The worker has stopped, because one of its tasks was canceled or has failed."


class Worker:
    """Runs the jobs of a queue in the background, while its `with` block lasts.

    The end of the block waits for the jobs that are running.
    """

    def __init__(
        self,
        transport: Transport,
        queue: str,
        handler: Callable[[Job, Transaction], object],
        concurrency: int,
        lease: float,
        max_attempts: int,
    ) -> None:
        self._transport, self._queue, self._handler = transport, queue, handler
        self._concurrency, self._lease, self._max_attempts = concurrency, lease, max_attempts
        self._waits: dict[Wait, None] = {}
        self._stopping = Event()
        self._tasks: list[Task] = []
        self._has_run = False

    async def __aenter__(self) -> Self:
        if self._tasks:
            raise RuntimeError("The worker is already running.")
        if self._has_run:
            self._stopping = Event()
        # Otherwise a wrong address or token would look like an empty queue.
        await Wait(self._transport, "queue", self._queue, self._lease).require_rights()
        limits = (await self._transport.send(get("/v1/limits", {}))).json()
        self._timeout = _seconds(limits["transactionMaxTimeout"])
        self._process, self._has_run = os.getpid(), True
        self._tasks = [Task(self._work) for _ in range(self._concurrency)]
        return self

    async def __aexit__(self, kind: object, *_: object) -> None:
        if self._process != os.getpid():
            return
        has_broken = self._has_broken()
        self.stop()
        tasks, self._tasks = self._tasks, []
        for wait in list(self._waits):
            if self._take(wait):
                await wait.withdraw()
        for task in tasks:
            await task.join()
        if has_broken and kind is None:
            raise RuntimeError(_BROKEN)

    def stop(self) -> None:
        """Makes `wait` return, for example from the handler of a signal."""
        self._stopping.set()

    async def wait(self) -> None:
        """Waits until `stop` is called, or the client is closed."""
        if not self._stopping.is_set() and not (self._tasks and self._process == os.getpid()):
            raise RuntimeError("The worker is not running. Wait inside its with block.")
        while not self._transport.is_closed and not await self._stopping.wait_for(1):
            if self._has_broken():
                raise RuntimeError(_BROKEN)

    def _has_broken(self) -> bool:
        has_ended = not all(task.is_running for task in self._tasks)
        return has_ended and not (self._stopping.is_set() or self._transport.is_closed)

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
            await result_of(self._handler(job, transaction))
            transaction._write({"acknowledge": identity})

        try:
            error = await failure_of(lambda: transact(self._transport, run, self._timeout))
            if error is not None:
                log.warning("Job %s of %s has failed.", job.id, self._queue, exc_info=error)
                verb, fields = self._verdict(error)
                await hand_back(
                    self._transport, "/v1/queues/" + verb, identity | fields, self._lease
                )
        finally:
            lease.end()

    def _verdict(self, error: BaseException) -> tuple[str, Json]:
        """Returns the call that ends a failed delivery. A fault of Varve uses up no attempt."""
        if isinstance(error, UnavailableError | UnknownOutcomeError | ConflictError) or (
            isinstance(error, VarveError) and error.code in ("DISK_FULL", "TRANSACTION_NOT_FOUND")
        ):
            return "release", {"delay": "PT1S"}
        text = f"{type(error).__name__}: {message_of(error)}"[:_MAX_ERROR_CHARS]
        attempts = 1 if isinstance(error, RejectedError) else self._max_attempts
        return "fail", {"error": text, "maxAttempts": attempts}


def _seconds(duration: str) -> float:
    units = {"H": 3600, "M": 60, "S": 1}
    return sum(float(n) * units[unit] for n, unit in re.findall(r"([\d.]+)([HMS])", duration))
