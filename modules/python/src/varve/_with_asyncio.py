"""Concurrency for the asyncio client. `_with_threads` has the same names."""

import asyncio
import contextlib
import inspect
import logging
from collections.abc import AsyncIterable, AsyncIterator, Awaitable, Callable, Iterable
from typing import TypeVar, cast

from ._callbacks import finished

T = TypeVar("T")

IS_ASYNC = True
Mutex = asyncio.Lock
sleep = asyncio.sleep
current_loop = asyncio.get_running_loop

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
        self._future.add_done_callback(self._end)

    @staticmethod
    def _end(future: asyncio.Future[None]) -> None:
        _running.discard(future)
        if not future.cancelled() and (error := future.exception()):
            logging.getLogger("varve").error("Background work has failed.", exc_info=error)

    @property
    def is_running(self) -> bool:
        return not self._future.done()

    def cancel(self) -> None:
        self._future.cancel()

    async def join(self) -> None:
        await asyncio.wait([self._future])


def is_running(loop: asyncio.AbstractEventLoop) -> bool:
    return loop.is_running()


async def shielded(cleanup: Callable[[], Awaitable[None]]) -> None:
    """Runs `cleanup` to its end, even if the calling task is canceled meanwhile."""
    await Task(cleanup).join()


async def detached(work: Callable[[], Awaitable[T]]) -> T:
    """Ends at once when it is canceled. httpx would take its time, or lose the cancellation."""

    async def run() -> tuple[T] | Exception:
        try:
            return (await work(),)
        except Exception as error:
            return error

    task = asyncio.ensure_future(run())
    try:
        outcome = await asyncio.shield(task)
    finally:
        task.cancel()
    if isinstance(outcome, Exception):
        raise outcome
    return outcome[0]


async def failure_of(work: Callable[[], Awaitable[object]]) -> BaseException | None:
    """Runs the application's code in a task of its own, which that code may cancel or exit."""
    failure: BaseException | None = None

    async def run() -> None:
        nonlocal failure
        try:
            await work()
        except KeyboardInterrupt:
            raise
        except BaseException as error:
            failure = error

    task = asyncio.ensure_future(run())
    try:
        await asyncio.shield(task)
    except asyncio.CancelledError:
        caller = asyncio.current_task()
        if caller and caller.cancelling():
            task.cancel()
            raise
    return failure


async def result_of(returned: Awaitable[T] | object) -> T:
    """Returns the result of an application's function, which may or may not be async."""
    return cast(T, finished(await returned if inspect.isawaitable(returned) else returned))


async def each_of(items: Iterable[T] | AsyncIterable[T]) -> AsyncIterator[T]:
    if isinstance(items, AsyncIterable):
        async for item in items:
            yield item
    else:
        for item in items:
            yield item
