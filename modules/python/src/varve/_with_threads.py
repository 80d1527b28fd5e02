"""Concurrency for the blocking client. `_with_asyncio` has the same names."""

import threading
import time
from collections.abc import Callable

Mutex = threading.Lock
sleep = time.sleep


class Event(threading.Event):
    def wait_for(self, seconds: float) -> bool:
        return self.wait(seconds)


class Task:
    def __init__(self, work: Callable[[], None]) -> None:
        self._thread = threading.Thread(target=work, name="varve", daemon=True)
        self._thread.start()

    def cancel(self) -> None:
        """Does nothing, because a thread ends only when its work sees that it should."""

    def join(self) -> None:
        self._thread.join()


def is_canceled() -> bool:
    return False


def shielded(cleanup: Callable[[], None]) -> None:
    cleanup()
