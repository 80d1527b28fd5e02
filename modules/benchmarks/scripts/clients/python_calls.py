"""The calls of compare.py in Python. One caller blocks, and several are tasks of asyncio.

Reads a round from each line of its input, and prints the rate.
"""

import asyncio
import json
import os
import random
import sys
import time
import uuid
from collections.abc import Awaitable, Callable, Iterator
from typing import Any

import psycopg
import varve
import varve.asyncio

VALUE, LARGE, LOAD_ENTRIES = "v" * 100, os.urandom(32 << 10).hex(), 100_000
GET = "SELECT v FROM kv WHERE k = %s"
PUT = "INSERT INTO kv VALUES (%s, %s) ON CONFLICT (k) DO UPDATE SET v = excluded.v"
SCAN = "SELECT k, v FROM kv WHERE k >= %s ORDER BY k LIMIT 100"
CLAIM = """UPDATE job SET due = now() + interval '30 s' WHERE id = (SELECT id FROM job
    WHERE due <= now() ORDER BY due, id FOR UPDATE SKIP LOCKED LIMIT 1) RETURNING id"""
FINISH = """WITH done AS (DELETE FROM job WHERE id = %s RETURNING id)
    INSERT INTO result SELECT id, 'sent' FROM done"""


def key(prefix: str = "k", keys: int = 2000) -> str:
    return f"{prefix}/{random.randrange(keys):04}"


def large_key() -> str:
    return f"l/{random.randrange(100)}"


def accounts() -> Iterator[tuple[str, int]]:
    return zip((f"a/{n:04}" for n in random.sample(range(2000), 2)), (-1, 1), strict=True)


def new_rows() -> Iterator[tuple[str, str]]:
    prefix = uuid.uuid4().hex[:8]
    return ((f"n/{prefix}/{n * 7919 % LOAD_ENTRIES}", VALUE) for n in range(LOAD_ENTRIES))


def blocking_calls() -> dict[str, dict[str, Callable[[], object]]]:
    client: Any = varve.Client()
    database: Any = psycopg.connect(os.environ["DSN"], autocommit=True)
    database.isolation_level = psycopg.IsolationLevel.SERIALIZABLE

    def transfer(transaction: Any) -> None:
        for account, delta in accounts():
            transaction.put(account, int(transaction.get(account).text) + delta)

    def transfer_in_sql() -> None:
        with database.transaction():
            for account, delta in accounts():
                balance = int(database.execute(GET, (account,)).fetchone()[0])
                database.execute(PUT, (account, str(balance + delta)))

    def copy() -> None:
        with database.cursor().copy("COPY loaded FROM STDIN") as rows:
            for row in new_rows():
                rows.write_row(row)

    return {
        "varve": {
            "get": lambda: client.get(key()).text,
            "put": lambda: client.put(key(), VALUE),
            "transfer": lambda: client.transact(transfer),
            "scan": lambda: [
                (e.key, e.text) for e in client.scan("k/", start=key(keys=1900), limit=100)
            ],
            "load": lambda: client.bulk_load(varve.Put(*row) for row in new_rows()),
            "get-64k": lambda: client.get(large_key()).text,
            "put-64k": lambda: client.put(large_key(), LARGE),
        },
        "postgresql": {
            "get": lambda: database.execute(GET, (key(),)).fetchone()[0],
            "put": lambda: database.execute(PUT, (key(), VALUE)),
            "transfer": transfer_in_sql,
            "scan": lambda: database.execute(SCAN, (key(keys=1900),)).fetchall(),
            "load": copy,
            "get-64k": lambda: database.execute(GET, (large_key(),)).fetchone()[0],
            "put-64k": lambda: database.execute(PUT, (large_key(), LARGE)),
        },
    }


def repeat(call: Callable[[], object], seconds: float) -> int:
    calls, end = 0, time.monotonic() + seconds
    while time.monotonic() < end:
        call()
        calls += 1
    return calls


class Tasks:
    def __init__(self, workload: str) -> None:
        self.workload, self.client = workload, varve.asyncio.Client()
        self.connections: list[Any] = []

    async def connect(self, count: int) -> None:
        for _ in range(count):
            connection = await psycopg.AsyncConnection.connect(os.environ["DSN"], autocommit=True)
            await connection.set_isolation_level(psycopg.IsolationLevel.SERIALIZABLE)
            self.connections.append(connection)

    async def run(self, server: str, seconds: float, jobs: int) -> int:
        if self.workload == "job":
            await (
                self.work(jobs)
                if server == "varve"
                else asyncio.gather(*map(self.claim, self.connections))
            )
            return jobs
        call: Callable[[Any], Awaitable[object]] = getattr(self, f"{self.workload}_{server}")
        end = time.monotonic() + seconds

        async def repeat_call(connection: Any) -> int:
            calls = 0
            while time.monotonic() < end:
                await call(connection)
                calls += 1
            return calls

        return sum(await asyncio.gather(*map(repeat_call, self.connections)))

    def get_varve(self, _: Any) -> Awaitable[object]:
        return self.client.get(key())

    def put_varve(self, _: Any) -> Awaitable[object]:
        return self.client.put(key(), VALUE)

    async def transfer_varve(self, _: Any) -> None:
        async def transfer(transaction: Any) -> None:
            for account, delta in moves:
                transaction.put(account, int((await transaction.get(account)).text) + delta)

        moves = list(accounts())
        await self.client.transact(transfer)

    async def work(self, jobs: int) -> None:
        def handle(job: varve.Job, transaction: varve.asyncio.Transaction) -> None:
            transaction.put(f"result/{job.id}", "sent")
            seen.add(job.id)
            if len(seen) == jobs:
                worker.stop()

        seen: set[str] = set()
        async with self.client.worker("jobs", handle, concurrency=len(self.connections)) as worker:
            await worker.wait()

    async def get_postgresql(self, connection: Any, name: str | None = None) -> Any:
        return (await (await connection.execute(GET, (name or key(),))).fetchone())[0]

    async def put_postgresql(self, connection: Any) -> None:
        await connection.execute(PUT, (key(), VALUE))

    async def transfer_postgresql(self, connection: Any) -> None:
        moves = sorted(accounts())  # or a deadlock would stop two callers for a second
        while True:
            try:
                async with connection.transaction():
                    for account, delta in moves:
                        balance = int(await self.get_postgresql(connection, account))
                        await connection.execute(PUT, (account, str(balance + delta)))
                return
            except psycopg.errors.SerializationFailure:
                pass

    async def claim(self, connection: Any) -> None:
        while job := await (await connection.execute(CLAIM)).fetchone():
            await connection.execute(FINISH, job)


def main(workload: str, callers: int) -> None:
    with asyncio.Runner() as loop:
        calls, tasks = blocking_calls(), Tasks(workload)
        loop.run(tasks.connect(callers))
        for server, seconds, jobs in map(json.loads, sys.stdin):
            began = time.monotonic()
            if callers == 1:
                done = repeat(calls[server][workload], seconds)
            else:
                done = loop.run(tasks.run(server, seconds, jobs))
            units = LOAD_ENTRIES if workload == "load" else 1
            print(done * units / (time.monotonic() - began), flush=True)


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))
