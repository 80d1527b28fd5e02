"""Makes the calls of scenarios.yaml, one JSON object on each line. The test also derives a blocking driver."""

import asyncio
import json
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import AsyncExitStack, suppress

import varve
from varve.asyncio import Client

IS_BLOCKING = Client is varve.Client


def text(entry):
    return entry and entry.text


def parse(entries):
    if int(entries["limit"].text) < 1:
        raise varve.RejectedError("The limit must be positive.")
    return int(entries["limit"].text)


class Driver:
    def __init__(self):
        self.client, self.stack = Client(), AsyncExitStack()

    async def get(self, key, at=None):
        return text(await self.client.get(key, at=at))

    async def put(self, key, value):
        return await self.client.put(key, value)

    async def delete(self, key):
        return await self.client.delete(key)

    async def scan(self, prefix, reverse=False):
        return [entry.key async for entry in self.client.scan(prefix, reverse=reverse)]

    async def count(self, prefix):
        return len(await self.scan(prefix))

    async def countInTransaction(self, prefix):
        async def work(transaction):
            transaction.put(prefix + "own", "")
            return len([entry async for entry in transaction.scan(prefix)])

        return await self.client.transact(work)

    async def append(self, prefix, value):
        assert (await self.client.append(prefix, value)).startswith(prefix)

    async def payIn(self, key, delta):
        async def work(transaction):
            await transaction.get(key + "/other")
            transaction.increment(key, int(delta))

        await self.client.transact(work)

    async def both(self, read):
        """Reads through the client, and in a transaction."""
        return [await read(self.client), await self.client.transact(read)]

    async def newest(self, prefix, limit):
        async def read(reader):
            return [entry.text async for entry in reader.scan(prefix, reverse=True, limit=limit)]

        return await self.both(read)

    async def oldestOfNewest(self, prefix, limit):
        return [texts[-1] for texts in await self.newest(prefix, limit)]

    async def countKeys(self, prefix):
        return await self.both(lambda reader: reader.count(prefix))

    async def snapshot(self, prefix):
        async with self.client.watch(prefix, snapshot=True) as watch:
            commits = [await anext(watch)]
            await self.client.append(prefix, "later")
            commits.append(await anext(watch))
        return [[change.entry.text for change in commit.changes] for commit in commits]

    async def load(self, prefix, count):
        writes = (varve.Put(f"{prefix}{n:04}", str(n)) for n in range(count))
        return (await self.client.bulk_load(writes)).operations

    async def deleteRange(self, prefix):
        await self.client.delete_range(prefix)

    async def add(self, key, delta, times):
        for _ in range(times):
            outcome = await self.client.commit(varve.Add(key, int(delta)))
        return str(outcome.results[0])

    async def increment(self, key, workers, times):
        async def work(transaction):
            transaction.put(key, int((await transaction.get(key)).text) + 1)
            await transaction.get(key)

        async def repeat(_):
            for _ in range(times):
                await self.client.transact(work)

        if IS_BLOCKING:
            list(ThreadPoolExecutor(workers).map(repeat, range(workers)))
        else:
            await asyncio.gather(*map(repeat, range(workers)))

    async def putIfAbsent(self, key, value):
        return (await self.client.commit(varve.Put(key, value), when=[varve.Absent(key)])).succeeded

    async def visit(self, key):
        async def work(transaction):
            document = (await transaction.get(key)).json()
            transaction.put(key, document | {"visits": document["visits"] + 1})

        await self.client.transact(work)

    async def throwInTransaction(self, key):
        async def work(transaction):
            transaction.put(key, "")
            await transaction.get(key)
            raise ArithmeticError

        await self.client.transact(work)

    async def writeBesideTransaction(self, key):
        async def work(_):
            await self.client.put(key, "")

        await self.client.transact(work)

    async def history(self, key):
        return [text(version.entry) async for version in self.client.history(key)]

    async def diff(self, prefix, since):
        return [[d.key, text(d.before), text(d.after)] async for d in self.client.diff(prefix, since)]

    async def revert(self, prefix, to):
        return (await self.client.revert(prefix, to)).changed

    async def undo(self, revision):
        return (await self.client.undo(revision)).removed

    async def watch(self, prefix, after, commits):
        async with self.client.watch(prefix, after=after) as watch:
            return [text((await anext(watch)).changes[0].entry) for _ in range(commits)]

    async def enter(self, manager):
        return await getattr(self.stack, "enter_context" if IS_BLOCKING else "enter_async_context")(manager)

    async def lock(self, name, waitMs):
        try:
            self.held = await self.enter(self.client.lock(name, timeout=waitMs / 1000, lease=6))
            return True
        except TimeoutError:
            return False

    async def putFenced(self, key, value):
        return (await self.client.commit(varve.Put(key, value), when=[self.held.fence])).succeeded

    async def isHeld(self):
        return self.held.is_held

    async def unlock(self):
        with suppress(varve.LeaseLostError):
            await self.stack.aclose()

    async def enqueue(self, queue, value, times):
        for _ in range(times):
            await self.client.enqueue(queue, value)

    async def startWorker(self, queue, counter):
        async def handle(job, transaction):
            transaction.add(counter)
            if job.text == "reject":
                raise varve.RejectedError("rejected")
            if job.text == "fail once" and job.attempt == 1:
                raise ArithmeticError

        await self.enter(self.client.worker(queue, handle, concurrency=2, lease=6))

    async def stopWorker(self):
        await self.stack.aclose()

    async def configure(self, prefix):
        self.configuration = await self.enter(self.client.configuration(prefix, parse))
        return self.configuration.current

    async def limit(self):
        return self.configuration.current


async def main():
    driver = Driver()
    names = {ArithmeticError: "APPLICATION", RuntimeError: "MISUSE", varve.RejectedError: "REJECTED"}
    while line := sys.stdin.readline() if IS_BLOCKING else await asyncio.to_thread(sys.stdin.readline):
        step = json.loads(line)
        try:
            reply = {"result": await getattr(driver, step.pop("call"))(**step)}
        except varve.VarveError as error:
            reply = {"error": error.code}
        except tuple(names) as error:
            reply = {"error": names[type(error)]}
        print(json.dumps(reply), flush=True)


main() if IS_BLOCKING else asyncio.run(main())
