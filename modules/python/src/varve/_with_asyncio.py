"""Concurrency for the asyncio client. `_with_threads` has the same names."""

import asyncio
import contextlib
from collections.abc import Awaitable, Callable

Mutex = asyncio.Lock
sleep = asyncio.sleep

# The event loop keeps only weak references to its tasks.
_running: set[asyncio.Future[None]] = set()


class Event(asyncio.Event):
    async def wait_for(self, seconds: float) -> bool:
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self.wait()
        return self.is_set()


class Task:
    def __init__(self, work: Callable[[], Awaitable[None]]) -> None:
        self._future = asyncio.ensure_future(work())
        _running.add(self._future)
        self._future.add_done_callback(_running.discard)

    def cancel(self) -> None:
        self._future.cancel()

    async def join(self) -> None:
        await asyncio.wait([self._future])


def is_canceled() -> bool:
    """Whether the current task itself is canceled, and not only something that it has awaited."""
    task = asyncio.current_task()
    return task is not None and task.cancelling() > 0


async def shielded(cleanup: Callable[[], Awaitable[None]]) -> None:
    """Runs `cleanup` to its end, even if the calling task is canceled meanwhile."""
    await Task(cleanup).join()
