"""Aborts the calls that wait for a silent node of a cluster, so that they go on at another node."""

import time
from collections import defaultdict
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass

from .._errors import VarveError
from .._messages import Request, Response
from .._with_asyncio import Task, sleep

_TICK_SECONDS = 0.2
_SUSPECT_SECONDS = 0.6
_PAUSE_SECONDS = 0.6
_PROBE_SECONDS = 1.4
_IDLE_TICKS = 25

# How long a load balancer may go on sending new requests to a silent node.
_BALANCER_SECONDS = 10


@dataclass(eq=False)
class Exchange:
    """A wait for a response. `node` is the id of the node that it waits for, if that is known."""

    url: str
    node: str | None
    since: float
    abort: Callable[[], object]


class Detector:
    """A long wait proves nothing, and only starts probes, which each node passes on to the leader.

    A node is silent if the leader says so, or if its probe gets no response while a later probe
    gets one at once. So nothing is aborted while there is no better place to go.
    """

    def __init__(
        self,
        urls: Sequence[str],
        exchanges: Callable[[], list[Exchange]],
        send: Callable[[str, Request], Awaitable[Response]],
    ) -> None:
        self._urls, self._exchanges, self._send = urls, exchanges, send
        self._nodes: dict[str, set[str]] = defaultdict(set)
        self._may_be_cluster = len(urls) > 1
        self._idle_ticks = 0
        self._task: Task | None = None

    def note_node(self, url: str, node: str | None) -> None:
        if node:
            self._nodes[url].add(node)
            self._may_be_cluster = True

    def watch(self) -> None:
        """Must be called before each wait."""
        self._idle_ticks = 0
        if self._may_be_cluster and not (self._task and self._task.is_running):
            self._task = Task(self._run)

    def stop(self) -> None:
        self._may_be_cluster = False
        if self._task:
            self._task.cancel()

    async def _run(self) -> None:
        while self._may_be_cluster and self._idle_ticks < _IDLE_TICKS:
            await sleep(_TICK_SECONDS)
            self._idle_ticks = 0 if self._exchanges() else self._idle_ticks + 1
            for url in {suspect.url for suspect in self._suspects()}:
                await self._examine(url)

    def _suspects(self) -> list[Exchange]:
        latest = time.monotonic() - _SUSPECT_SECONDS
        return [exchange for exchange in self._exchanges() if exchange.since <= latest]

    async def _examine(self, url: str) -> None:
        begun, is_unanswered = time.monotonic(), False
        # At a load balancer, a second probe can reach another node.
        for number, target in enumerate([url, *([u for u in self._urls if u != url] or [url])]):
            sent = time.monotonic()
            probe = Request("GET", "/v1/cluster/silent-members", {}, timeout=_PROBE_SECONDS)
            try:
                response = await self._send(target, probe)
            except VarveError as error:
                if 0 < error.status < 500:
                    break
                is_unanswered |= number == 0 and time.monotonic() - sent >= _PROBE_SECONDS
                continue
            # A slow response shows overload, under which a probe may take any time.
            is_cut_off = is_unanswered and time.monotonic() - sent <= _TICK_SECONDS
            silent = {each["id"]: each["silentMs"] / 1000 for each in response.json()["members"]}
            silent.pop(response.headers.get("varve-node"), None)
            for suspect in self._suspects():
                is_on_path = suspect.url == url and suspect.since <= begun
                if (is_cut_off and is_on_path) or self._is_on(suspect, silent):
                    suspect.abort()
            break
        await sleep(_PAUSE_SECONDS)

    def _is_on(self, exchange: Exchange, silent: dict[str, float]) -> bool:
        nodes = {exchange.node} if exchange.node else self._nodes[exchange.url]
        if len(nodes) <= 1:
            return any(node in silent for node in nodes)
        # Behind a load balancer, a request counts if it began before the node could be dropped,
        # and has waited for half of the silence. Each retry of a slow call gets twice the time.
        waited = time.monotonic() - exchange.since
        return any(each - waited <= min(waited, _BALANCER_SECONDS) for each in silent.values())
