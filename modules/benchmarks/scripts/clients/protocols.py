"""Times the calls of etcd's API or of a chain, on a small input and on ten times as much.

    protocols.py etcd|evm URL...

Each URL is a running server that may lose its data: for etcd the JSON gateway of Varve or of etcd,
and for evm a development chain of Varve or of anvil. Reads show their fastest of three runs.
"""

import base64
import json
import os
import sys
import time
import urllib.request
from collections import defaultdict
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

Json = dict[str, Any]


class Tour:
    def __init__(self, url: str) -> None:
        self.url = url
        self.seconds: dict[str, float] = {}

    def post(self, path: str, body: object) -> Any:
        headers = {"Content-Type": "application/json"}
        request = urllib.request.Request(self.url + path, json.dumps(body).encode(), headers)
        return urllib.request.urlopen(request, timeout=600)

    def time(self, name: str, work: Callable[[], object], runs: int = 1) -> None:
        def seconds() -> float:
            began = time.monotonic()
            work()
            return time.monotonic() - began

        self.seconds[name] = min(seconds() for _ in range(runs))
        print(f"{self.url} {name}: {self.seconds[name]:.3f} s", file=sys.stderr)

    def run(self, size: int) -> None:
        raise NotImplementedError


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class Etcd(Tour):
    SIZE = 10_000

    def call(self, path: str, **body: object) -> Any:
        with self.post("/v3/" + path, body) as response:
            return json.load(response)

    def read(self, name: str, **body: object) -> None:
        def discard() -> None:
            with self.post("/v3/kv/range", body) as response:
                response.read()

        self.time(name, discard, 3)

    def put(self, keys: Sequence[str], **more: object) -> int:
        def commit(some: Sequence[str]) -> int:
            value = encoded(os.urandom(25).hex() * 2)
            puts = [{"request_put": {"key": key, "value": value, **more}} for key in some]
            return int(self.call("kv/txn", success=puts)["header"]["revision"])

        with ThreadPoolExecutor(4) as pool:
            return max(pool.map(commit, (keys[at : at + 100] for at in range(0, len(keys), 100))))

    def list_in_pages(self, keys: Json, revision: int) -> None:
        while (page := self.call("kv/range", **keys, limit=500, revision=revision)).get("more"):
            keys = keys | {"key": encoded(base64.b64decode(page["kvs"][-1]["key"]).decode() + "\0")}

    def watch(self, keys: Json, after: int, events: int) -> None:
        request = {"create_request": keys | {"start_revision": after + 1, "prev_kv": True}}
        with self.post("/v3/watch", request) as lines:
            while events > 0:
                events -= len(json.loads(next(lines))["result"].get("events", ()))

    def run(self, size: int) -> None:
        folder = os.urandom(4).hex()
        keys = [encoded(f"{folder}/{n * 7919 % size:07}") for n in range(size)]
        every = {"key": encoded(folder + "/"), "range_end": encoded(folder + "0")}
        some = keys[: size // 10]
        self.time("puts, 100 at a time", lambda: self.put(keys))
        before = self.put(keys[:1])
        after = self.put(some)
        self.read("get", key=keys[7])
        self.read("count", **every, count_only=True)
        self.read("range", **every)
        self.read("range of the past", **every, revision=before)
        self.read("range of keys only", **every, keys_only=True)
        self.read("newest key", **every, limit=1, sort_target="MOD", sort_order="DESCEND")
        self.read("last key", **every, limit=1, sort_target="KEY", sort_order="DESCEND")
        self.read("keys changed since", **every, min_mod_revision=before + 1)
        self.time("list in pages", lambda: self.list_in_pages(every, after))
        self.time("watch from the past", lambda: self.watch(every, before, len(some)), 3)
        guard = every | {"target": "MOD", "result": "LESS", "mod_revision": after + 1}
        self.time("comparison of a range", lambda: self.call("kv/txn", compare=[guard]), 3)
        lease = self.call("lease/grant", TTL=600)["ID"]
        self.time("puts with a lease", lambda: self.put(some, lease=lease))
        self.time("keys of a lease", lambda: self.call("lease/timetolive", ID=lease, keys=True), 3)
        self.time("revoke", lambda: self.call("lease/revoke", ID=lease))
        self.time("delete of all keys", lambda: self.call("kv/deleterange", **every))
        self.read("count of deleted keys", **every, count_only=True)
        last = self.put(keys[:1])
        self.time("compact", lambda: self.call("kv/compaction", revision=last, physical=True))


class Evm(Tour):
    SIZE = 100
    CONTRACT = "0x" + "c0" * 20
    # Stores its argument under itself, and logs it as a topic.
    CODE = "0x5f358080555f5fa100"

    def call(self, method: object, *parameters: object) -> Any:
        body = {"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}
        with self.post("", body) as response:
            answer = json.load(response)
        if "error" in answer:
            raise OSError(f"{method}: {answer['error']}")
        return answer["result"]

    def read(self, name: str, *call: object) -> None:
        self.time(name, lambda: self.call(*call), 3)

    def send(self, numbers: range) -> None:
        accounts = self.call("eth_accounts")
        fields = {"to": self.CONTRACT, "gas": hex(60_000)}
        for number in numbers:
            own = {"from": accounts[number % len(accounts)], "data": f"0x{number + 1:064x}"}
            self.call("eth_sendTransaction", fields | own)

    def run(self, size: int) -> None:
        self.call("anvil_setAutomine", True)
        self.time("reset", lambda: self.call("anvil_reset"))
        self.call("anvil_setCode", self.CONTRACT, self.CODE)
        self.call("evm_setBlockGasLimit", hex(300_000_000))
        snapshot = self.call("evm_snapshot")
        self.time("transactions, a block each", lambda: self.send(range(size)))
        logs = {"fromBlock": "0x0", "toBlock": "latest"}
        self.read("all logs", "eth_getLogs", logs)
        self.read("logs of a topic", "eth_getLogs", logs | {"topics": [f"0x{7:064x}"]})
        self.read("storage of the past", "eth_getStorageAt", self.CONTRACT, "0x7", "0x9")
        self.read("fee history", "eth_feeHistory", "0x100", "latest", [50])
        self.call("anvil_setAutomine", False)
        self.time("transactions into the mempool", lambda: self.send(range(size, 2 * size)))
        self.read("mempool", "txpool_content")
        self.read("pending block", "eth_getBlockByNumber", "pending", False)
        self.time("their block", lambda: self.call("evm_mine"))
        self.read("block with its transactions", "eth_getBlockByNumber", "latest", True)
        self.read("its receipts", "eth_getBlockReceipts", "latest")
        last = self.call("eth_getBlockByNumber", "latest", False)["transactions"][-1]
        self.read("its last receipt", "eth_getTransactionReceipt", last)
        self.read("its last trace", "debug_traceTransaction", last, {"tracer": "callTracer"})
        self.time("empty blocks", lambda: self.call("anvil_mine", hex(size)))
        self.time("revert", lambda: self.call("evm_revert", snapshot))


def main(kind: str, *urls: str) -> None:
    protocol = {"etcd": Etcd, "evm": Evm}[kind]
    small = Etcd.SIZE if kind == "etcd" else Evm.SIZE
    rows: dict[str, dict[tuple[str, int], float]] = defaultdict(dict)
    for size in 10 * small, small, 10 * small:  # the first tour warms the servers up
        for url in urls:
            tour = protocol(url)
            tour.run(size)
            for name, seconds in tour.seconds.items():
                rows[name][url, size] = 1000 * seconds
    print(f"Milliseconds for {small:,} and {10 * small:,}, and their growth, at {', '.join(urls)}")
    for name, row in rows.items():
        pairs = ((row[url, small], row[url, 10 * small]) for url in urls)
        print(f"{name:30}" + "".join(f"{a:12,.1f}{b:10,.1f}{b / a:6.1f}" for a, b in pairs))


if __name__ == "__main__":
    main(*sys.argv[1:])
