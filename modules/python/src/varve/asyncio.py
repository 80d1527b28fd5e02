"""The client for asyncio. Values, operations and errors are those of `varve`."""

from ._async.client import Client
from ._async.configuration import Configuration
from ._async.leases import Lock
from ._async.transaction import Transaction
from ._async.watch import Watch
from ._async.worker import Worker

__all__ = ["Client", "Configuration", "Lock", "Transaction", "Watch", "Worker"]
