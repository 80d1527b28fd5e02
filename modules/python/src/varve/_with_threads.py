"""Concurrency for the blocking client. `_with_asyncio` has the same names."""

import logging
import threading
import time
from collections.abc import Callable
from typing import TypeVar

from ._callbacks import finished

T = TypeVar("T")

IS_ASYNC = False
Mutex = threading.Lock
sleep = time.sleep
result_of = finished
each_of = iter


class Event(threading.Event):
    def wait_for(self, seconds: float) -> bool:
        return self.wait(seconds)


class Task:
    def __init__(self, work: Callable[[], None]) -> None:
        def run() -> None:
            if (error := failure_of(work)) is not None:
                logging.getLogger("varve").error("Background work has failed.", exc_info=error)

        self._thread = threading.Thread(target=run, name="varve", daemon=True)
        self._thread.start()

    @property
    def is_running(self) -> bool:
        return self._thread.is_alive()

    def cancel(self) -> None:
        """Does nothing, because a thread ends only when its work sees that it should."""

    def join(self) -> None:
        self._thread.join()


def current_loop() -> object:
    """Threads can share connections, so all have the same loop."""
    return threading


def is_running(_: object) -> bool:
    return True


def shielded(cleanup: Callable[[], None]) -> None:
    cleanup()


def detached(work: Callable[[], T]) -> T:
    return work()


def failure_of(work: Callable[[], object]) -> BaseException | None:
    try:
        work()
    except BaseException as error:
        return error
    return None
