"""The errors of the client, and what each error says about the effect of a request."""

from collections.abc import Mapping
from typing import Any


class VarveError(Exception):
    """A call has failed. Nothing was written, except with `UnknownOutcomeError` or `BulkLoadError`.

    `code` is a stable name such as `VALUE_TOO_LARGE`, `status` is the HTTP status or 0, and
    `problem` has all members of the server's response.
    """

    def __init__(
        self, code: str, detail: str, status: int = 0, problem: Mapping[str, Any] | None = None
    ) -> None:
        super().__init__(code, detail)
        self.code = code
        self.detail = detail
        self.status = status
        self.problem = problem or {}

    def __str__(self) -> str:
        return f"{self.code}: {self.detail}"


class UnavailableError(VarveError):
    """No node has served the call in time. The same call may succeed later."""

    retry_after: float = 0
    may_have_run: bool = False


class UnknownOutcomeError(VarveError):
    """A write may have been applied. It cannot be applied after a later write of this client."""


class BulkLoadError(VarveError):
    """A bulk load has stopped after its first `committed` operations, which stay.

    Unless `is_exact`, the operations of one more request may have been committed.
    """

    committed: int = 0
    is_exact: bool = True


class ConflictError(VarveError):
    """Another commit has changed the keys on which a transaction or an undo depends."""


class HistoryGoneError(VarveError):
    """The requested state was pruned or erased, or was rolled back by a restore."""


class LeaseLostError(VarveError):
    """A lock or a job is no longer held."""


class UnauthenticatedError(VarveError):
    """The server does not accept the token."""


class ForbiddenError(VarveError):
    """The caller lacks a right."""


class RejectedError(Exception):
    """Raise this error to reject a configuration, or to make a job a dead letter at once.

    Other people read its message, so the message must not contain a value.
    """


_BY_CODE = {
    "TRANSACTION_CONFLICT": ConflictError,
    "PRECONDITION_FAILED": ConflictError,
    "REVISION_PRUNED": HistoryGoneError,
    "REVISION_LOST": HistoryGoneError,
    "LOCK_LOST": LeaseLostError,
    "JOB_LOST": LeaseLostError,
}
_BY_STATUS = {401: UnauthenticatedError, 403: ForbiddenError}
_OF_EARLIER_ATTEMPT = ("IDEMPOTENCY_IN_PROGRESS", "RESPONSE_EXPIRED", "TRANSACTION_BUSY")


def unavailable(code: str, detail: str, *, may_have_run: bool) -> UnavailableError:
    error = UnavailableError(code, detail)
    error.may_have_run = may_have_run
    return error


def of_problem(status: int, problem: Mapping[str, Any], retry_after: str = "") -> VarveError:
    code, detail = problem["code"], problem.get("detail", "")
    is_of_server = code != "UNEXPECTED_RESPONSE"
    if status in (408, 429) or (status >= 500 and status != 507) or code in _OF_EARLIER_ATTEMPT:
        error = UnavailableError(code, detail, status, problem)
        error.retry_after = float(retry_after) if retry_after.isdecimal() else 0
        is_refusal = status == 429 or (status == 503 and is_of_server)
        error.may_have_run = "outcome" in problem or not is_refusal
        return error
    kind = _BY_CODE.get(code) or _BY_STATUS.get(status, VarveError)
    return kind(code, detail, status, problem)
