"""The part of features.py for the Python client. Prints a name and its seconds in each line."""

import contextlib
import sys
import time
from collections import deque
from collections.abc import Iterator

import varve

VALUE = "v" * 100


@contextlib.contextmanager
def timed(name: str) -> Iterator[None]:
    began = time.monotonic()
    yield
    print(f"{name}\t{time.monotonic() - began}", flush=True)


def read(client: varve.Client, before: int, after: int) -> None:
    with timed("scan"):
        deque(client.scan("data/"), 0)
    with timed("scan of the past"):
        deque(client.scan("data/", at=before), 0)
    with timed("diff"):
        deque(client.diff("data/", before), 0)
    with timed("watch from the past"), client.watch("data/", after=before) as commits:
        next(commit for commit in commits if commit.revision == after)


def write(client: varve.Client, keys: int) -> None:
    names = [f"own/{n * 7919 % (keys // 10)}" for n in range(keys // 10)]
    few = names[: keys // 100]

    def put_all(transaction: varve.Transaction) -> None:
        for name in names:
            transaction.put(name, "w")

    def update_few(transaction: varve.Transaction) -> None:
        for name in few:
            transaction.put(name, repr(transaction.get(name)))

    with timed("bulk load"):
        client.bulk_load(varve.Put(name, VALUE) for name in names)
    with timed("watch with a snapshot"), client.watch("own/", snapshot=True) as commits:
        loaded = next(commits).revision
    with timed("configuration"), client.configuration("own/", len):
        pass
    with timed("transaction of puts"):
        client.transact(put_all)
    with timed("watch of that commit"), client.watch("own/", after=loaded) as commits:
        next(commits)
    with timed("revert"):
        client.revert("own/", loaded)
    with timed("transaction of updates"):
        client.transact(update_few)
    with timed("large value"):
        client.put("own/large", "v" * 4 * keys)
        client.get("own/large")
    with timed("jobs"):
        client.commit(*[varve.Enqueue("own", VALUE)] * len(few))
        seen: set[str] = set()

        def handle(job: varve.Job, _: object) -> None:
            seen.add(job.id)
            if len(seen) == len(few):
                worker.stop()

        worker = client.worker("own", handle, concurrency=8)
        with worker:
            worker.wait()
    client.delete_range("own/")


def main(keys: int, before: int, after: int) -> None:
    with varve.Client() as client:
        client.get("connected")
        read(client, before, after)
        write(client, keys)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
