"""Checks the functions of the application, and describes their errors."""

import inspect
from typing import TypeVar

T = TypeVar("T")

_NEVER_RUNS = (
    "{} would never run. Pass a function without yield. Only the transactions and jobs of"
    " varve.asyncio.Client take an async function."
)


def require_function(
    function: object, name: str, arguments: int, *, may_be_async: bool = False
) -> None:
    """Refuses a function whose call would not run its code."""
    if not callable(function):
        raise TypeError(f"{name} must be a function, not {type(function).__name__}.")
    is_lazy = inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function)
    if is_lazy or (not may_be_async and inspect.iscoroutinefunction(function)):
        raise TypeError(_NEVER_RUNS.format(name))
    try:
        inspect.signature(function, follow_wrapped=False).bind(*range(arguments))
    except ValueError:
        pass  # a built-in function may have no signature
    except TypeError:
        raise TypeError(f"{name} must take {arguments} arguments.") from None


def finished(result: T) -> T:
    """Returns the result of an application's function, unless the function has yet to run."""
    if result is not None and (
        inspect.iscoroutine(result) or inspect.isgenerator(result) or inspect.isasyncgen(result)
    ):
        raise TypeError(_NEVER_RUNS.format(f"The {type(result).__name__} that was returned"))
    return result


def message_of(error: BaseException) -> str:
    try:
        return str(error).encode(errors="replace").decode()
    except BaseException:
        return "(its message cannot be printed)"
