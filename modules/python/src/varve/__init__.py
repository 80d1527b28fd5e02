"""The Python client of Varve. `varve.Client` blocks, and `varve.asyncio.Client` is its twin."""

from ._blocking.client import Client
from ._blocking.configuration import Configuration
from ._blocking.leases import Lock
from ._blocking.transaction import Transaction
from ._blocking.watch import Watch
from ._blocking.worker import Worker
from ._errors import (
    BulkLoadError,
    ConflictError,
    ForbiddenError,
    HistoryGoneError,
    LeaseLostError,
    RejectedError,
    UnauthenticatedError,
    UnavailableError,
    UnknownOutcomeError,
    VarveError,
)
from ._model import Change, Commit, Difference, Entry, Job, Loaded, Outcome, Reverted, Tag, Version
from ._operations import (
    Absent,
    Add,
    Append,
    Condition,
    Delete,
    DeleteRange,
    Enqueue,
    Exists,
    Fence,
    Get,
    Increment,
    Operation,
    Put,
    Unchanged,
)

__all__ = [
    "Absent",
    "Add",
    "Append",
    "BulkLoadError",
    "Change",
    "Client",
    "Commit",
    "Condition",
    "Configuration",
    "ConflictError",
    "Delete",
    "DeleteRange",
    "Difference",
    "Enqueue",
    "Entry",
    "Exists",
    "Fence",
    "ForbiddenError",
    "Get",
    "HistoryGoneError",
    "Increment",
    "Job",
    "LeaseLostError",
    "Loaded",
    "Lock",
    "Operation",
    "Outcome",
    "Put",
    "RejectedError",
    "Reverted",
    "Tag",
    "Transaction",
    "UnauthenticatedError",
    "UnavailableError",
    "Unchanged",
    "UnknownOutcomeError",
    "VarveError",
    "Version",
    "Watch",
    "Worker",
]
