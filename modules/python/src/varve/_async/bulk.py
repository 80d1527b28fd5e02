"""Loads any number of writes in a series of commits, each of which is applied once."""

import uuid
from collections.abc import AsyncIterable, Iterable

from .._errors import BulkLoadError, UnknownOutcomeError, VarveError
from .._messages import Request, post
from .._model import Json, Loaded
from .._operations import Delete, Put, operation_json
from .._with_asyncio import Task, each_of, sleep
from .transport import Transport

# By default, nginx refuses a larger request.
_MAX_BYTES = 1_000_000
_BYTES_PER_OPERATION = 100

# The time in which a request gets on its way, before the next is encoded.
_SENDING_SECONDS = 0.002


class Load:
    """Encodes the next request while the server commits the last."""

    def __init__(self, transport: Transport, message: str | None) -> None:
        self._transport = transport
        # An undo of the load finds its commits by their message.
        self._message = f"Bulk load {uuid.uuid4().hex[:8]}" if message is None else message
        self._done = Loaded(0, 0, 0)
        self._sending: Task | None = None
        self._refusal: Exception | None = None

    async def run(self, writes: Iterable[Put | Delete] | AsyncIterable[Put | Delete]) -> Loaded:
        operations: list[Json] = []
        size, to_json = 0, self._transport.json_default
        try:
            async for write in each_of(writes):
                if not isinstance(write, Put | Delete):
                    raise TypeError(f"A load takes Put and Delete, not {type(write).__name__}.")
                operation = operation_json(write, to_json)
                value = operation["put"]["value"] if "put" in operation else ""
                content = value if isinstance(value, str) else value["base64"]
                its_size = _BYTES_PER_OPERATION + len(write.key) + len(content)
                if size + its_size > _MAX_BYTES:
                    await self._commit(operations)
                    operations, size = [], 0
                operations.append(operation)
                size += its_size
            await self._commit(operations)
            await self._join()
        except Exception as error:
            await self._join()
            self._refusal = self._refusal or error
        except BaseException:
            if self._sending:
                self._sending.cancel()
            await self._join()
            raise
        if self._refusal is None:
            return self._done
        if self._done.operations:
            raise self._failure(self._refusal) from self._refusal
        raise self._refusal

    async def _join(self) -> None:
        if self._sending:
            await self._sending.join()

    async def _commit(self, operations: list[Json]) -> None:
        request = post("/v1/batch", {"operations": operations}).with_message(self._message)
        if len(request.body) > _MAX_BYTES and (half := len(operations) // 2):
            await self._commit(operations[:half])
            await self._commit(operations[half:])
        elif operations:
            await self._join()
            if self._refusal:
                raise self._refusal
            self._sending = Task(lambda: self._send(request, len(operations)))
            await sleep(_SENDING_SECONDS)

    async def _send(self, request: Request, operations: int) -> None:
        self._refusal = UnknownOutcomeError("CANCELED", "A request of the load was canceled.")
        try:
            last = (await self._transport.write(request))["revision"]
            self._refusal = None
            first = self._done.first_revision or last
            self._done = Loaded(self._done.operations + operations, first, last)
        except Exception as error:
            self._refusal = error

    def _failure(self, cause: Exception) -> BulkLoadError:
        reason = f"Reading the writes has failed with {type(cause).__name__}."
        known = cause if isinstance(cause, VarveError) else VarveError("SOURCE_FAILED", reason)
        detail = f"The first {self._done.operations} operations are committed. {known.detail}"
        error = BulkLoadError(known.code, detail, known.status, known.problem)
        error.committed = self._done.operations
        error.is_exact = not isinstance(cause, UnknownOutcomeError)
        return error
