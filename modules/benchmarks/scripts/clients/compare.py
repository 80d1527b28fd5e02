"""Compares the Python clients with bare httpx, in turns, and counts the records that PUTS puts leave.

VARVE_URL=http://127.0.0.1:8080 python speed.py PUTS
"""

import asyncio
import os
import statistics
import sys
import time

import httpx

import varve.asyncio

URL, VALUE, ROUNDS, TASKS = os.environ["VARVE_URL"], "v" * 100, 9, 8


def rate(call, calls=600):
    start = time.perf_counter()
    for number in range(calls):
        call(f"python/{number % 1000}")
    return calls / (time.perf_counter() - start)


async def rate_of_tasks(call, calls=600):
    async def repeat():
        for number in range(calls // TASKS):
            await call(f"python/{number % 1000}")

    start = time.perf_counter()
    await asyncio.gather(*(repeat() for _ in range(TASKS)))
    return calls / (time.perf_counter() - start)


def compare(name, measure, own, bare):
    rounds = [(measure(own), measure(bare)) for _ in range(ROUNDS)]
    ratio = statistics.median(mine / theirs for mine, theirs in rounds)
    print(f"{name}: {statistics.median(mine for mine, _ in rounds):.0f}/s, {ratio:.2f} of bare")


def records():
    tables = {table["name"]: table["used"] for table in httpx.get(f"{URL}/v1/status").json()["tables"]}
    return tables["client_slots"] + tables["idempotency_records"]


with asyncio.Runner() as loop:
    for name, measure, client, bare in (
        ("blocking", rate, varve.Client(), httpx.Client()),
        ("asyncio", lambda *a: loop.run(rate_of_tasks(*a)), varve.asyncio.Client(), httpx.AsyncClient()),
    ):
        measure(lambda key: client.put(key, VALUE), int(sys.argv[1]) // 2)
        compare(f"{name} put", measure, lambda k: client.put(k, VALUE), lambda k: bare.put(f"{URL}/v1/kv/{k}", content=VALUE))
        compare(f"{name} get", measure, client.get, lambda k: bare.get(f"{URL}/v1/kv/{k}"))
    print(f"{records()} records on the server")
