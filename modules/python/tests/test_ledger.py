"""Values, arguments, and the application's code in the background. Needs a server at VARVE_URL."""

import asyncio
import queue
import sys
import tempfile
import unittest
import uuid
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from pathlib import Path

import varve
import varve.asyncio

PATIENCE = 60


class UnprintableError(Exception):
    def __str__(self):
        raise ValueError


class LedgerTest(unittest.TestCase):
    def setUp(self):
        self.client = self.enterContext(varve.Client())
        self.key = f"python/{uuid.uuid4()}/"

    def test_money_stays_exact(self):
        self.client.put(self.key, {"big": Decimal("12345678901234567.89"), "fee": Decimal("1.10")})
        entry = self.client.get(self.key)
        self.assertEqual(entry.text, '{"big":12345678901234567.89,"fee":1.10}')
        self.assertEqual(entry.json(), {"big": Decimal("12345678901234567.89"), "fee": 1.1})
        self.assertEqual(str(entry.json(parse_float=Decimal)["fee"]), "1.10")

    def test_hook_converts_other_objects_but_cannot_drop_them(self):
        with varve.Client(json_default=lambda x: str(x) if type(x) is date else None) as client:
            client.transact(lambda transaction: transaction.put(self.key, [date(2027, 1, 5)]))
            self.assertRaisesRegex(TypeError, "set", client.put, self.key, [set()])
        self.assertEqual(self.client.get(self.key).json(), ["2027-01-05"])

    def test_durations_and_times_have_their_usual_forms(self):
        self.client.put(self.key, "old", ttl=timedelta(days=2))
        [version] = self.client.history(self.key)
        self.assertGreater(version.entry.expires_at, version.time + timedelta(days=1))
        self.assertEqual(self.client.get(self.key, at=version.time.isoformat()).text, "old")
        self.assertIsNone(self.client.get(self.key, at="2020-01-05T11:03:00Z"))

    def test_scan_that_would_miss_an_appended_key_is_refused(self):
        def work(transaction):
            transaction.append(self.key + "lines/", "")
            self.assertEqual(list(transaction.scan(self.key + "other/")), [])
            list(transaction.scan(self.key))

        self.assertRaisesRegex(RuntimeError, "no name", self.client.transact, work)

    def test_tags_name_a_state(self):
        first = self.client.put(self.key + "a", "good")
        self.client.put(self.key + "a", "bad")
        tag = self.client.tag("good", self.key, at=first)
        self.assertEqual(tag, varve.Tag("good", self.key, first))
        self.assertEqual(self.client.tags(self.key), [tag])
        self.assertEqual(self.client.get(self.key + "a", at="good").text, "good")
        self.assertRaises(varve.ConflictError, self.client.tag, "good", self.key)
        self.assertGreater(self.client.tag("good", self.key, move=True).revision, first)
        self.assertEqual([self.client.delete_tag("good", self.key) for _ in "12"], [True, False])

    def test_tag_of_all_keys_needs_no_prefix(self):
        name = f"all-{uuid.uuid4()}"
        self.assertEqual(self.client.tag(name).prefix, "")
        self.assertTrue(self.client.delete_tag(name))

    def test_failed_load_tells_how_much_is_committed(self):
        for last, code in (varve.Put("k" * 5000, ""), "KEY_TOO_LARGE"), (None, "SOURCE_FAILED"):
            prefix = self.key + code
            writes = [varve.Put(f"{prefix}{n}", "ü" * 1000) for n in range(3000)]
            with self.assertRaises(varve.BulkLoadError) as raised:
                self.client.bulk_load([*writes, last])
            error = raised.exception
            self.assertEqual((error.code, error.is_exact), (code, True))
            self.assertEqual(error.committed, self.client.count(prefix))

    def test_what_cannot_be_honored_is_refused_before_anything_is_sent(self):
        async def never_awaited(*_):
            pass

        def lazy(*_):
            yield

        client = self.enterContext(varve.Client("http://127.0.0.1:1", retry_for=0))
        calls = [
            lambda: client.get(42),
            lambda: client.get("k", at=True),
            lambda: client.get("k", at="2027-01-05T11:03:00"),
            lambda: client.get("k", at=datetime.now(UTC).date()),
            lambda: client.put("k", Decimal("NaN")),
            lambda: client.put("k", "", ttl=0),
            lambda: client.put("k", "", ttl="60"),
            lambda: client.put("k", "", ttl=float("inf")),
            lambda: client.commit(varve.Add("k", Decimal("1.5"))),
            lambda: client.enqueue("q", "", delay=-1),
            lambda: client.delete_range(),
            lambda: client.delete_range("", end="m"),
            lambda: client.bulk_load([varve.Add("k")]),
            lambda: list(client.scan(limit=-1)),
            lambda: client.worker("q", never_awaited),
            lambda: client.worker("q", lazy),
            lambda: client.worker("q", lambda job: None),
            lambda: client.commit(when=[varve.Unchanged(None)]),
            lambda: client.get("k" * 70_000),
            lambda: varve.Client([]),
            lambda: client.configuration("p/", lazy),
            lambda: client.lock("l", timeout=float("nan")),
            lambda: varve.Client(tls="ca.pem"),
            lambda: varve.Client(token=b"secret"),
            lambda: varve.Client("http://ada:secret@localhost"),
        ]
        for number, call in enumerate(calls):
            with self.subTest(number):
                self.assertRaises((TypeError, ValueError), call)

    def test_token_file_may_have_a_byte_order_mark(self):
        file = Path(self.enterContext(tempfile.TemporaryDirectory()), "token")
        file.write_bytes(b"\xef\xbb\xbftoken\r\n")
        with varve.Client(token=file, retry_for=0) as client:
            self.assertIsNone(client.get(self.key))

    def test_worker_outlives_an_unprintable_error_and_runs_again(self):
        def handle(job, _):
            if job.text == "bad":
                raise UnprintableError
            seen.put(job.text)

        seen = queue.Queue()
        worker = self.client.worker(self.key, handle, max_attempts=1)
        self.assertRaisesRegex(RuntimeError, "not running", worker.wait)
        for value in "first", "second":
            self.client.commit(varve.Enqueue(self.key, "bad"), varve.Enqueue(self.key, value))
            with self.assertLogs("varve"), worker:
                self.assertEqual(seen.get(timeout=PATIENCE), value)

    def test_lock_that_a_transaction_requires_is_released_after_the_commit(self):
        def work(transaction):
            with self.client.lock(self.key, lease=3600) as lock:
                transaction.require(lock.fence)
                transaction.put(self.key, "guarded")

        self.client.transact(work)
        with self.client.lock(self.key, timeout=0):
            self.assertEqual(self.client.get(self.key).text, "guarded")

    def test_configuration_outlives_an_exit_of_its_parser(self):
        def parse(entries):
            seen.put(text := entries["limit"].text)
            return sys.exit() if text == "bad" else text

        seen = queue.Queue()
        self.client.put(self.key + "limit", "1")
        with self.assertLogs("varve"), self.client.configuration(self.key, parse):
            for value in "bad", "2":
                self.client.put(self.key + "limit", value)
                while seen.get(timeout=PATIENCE) != value:
                    pass

    def test_closed_watch_says_so(self):
        with self.client.watch(self.key) as commits:
            pass
        self.assertRaisesRegex(RuntimeError, "closed", list, commits)


class AsyncioTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.client = await self.enterAsyncContext(varve.asyncio.Client())
        self.key = f"python/{uuid.uuid4()}/"

    async def test_worker_outlives_what_its_handler_does_to_its_task(self):
        async def fail():
            raise ArithmeticError

        async def handle(job, _):
            if job.text == "group":
                async with asyncio.TaskGroup() as group:
                    group.create_task(fail())
            elif job.text == "cancel":
                asyncio.current_task().cancel()
                await asyncio.Event().wait()
            else:
                worker.stop()

        await self.client.commit(*(varve.Enqueue(self.key, j) for j in ("group", "cancel", "stop")))
        with self.assertLogs("varve") as logs:
            async with self.client.worker(self.key, handle, max_attempts=1) as worker:
                await asyncio.wait_for(worker.wait(), PATIENCE)
        self.assertEqual(len(logs.records), 2)

    async def test_worker_whose_task_is_canceled_says_so(self):
        before = asyncio.all_tasks()
        with self.assertRaisesRegex(RuntimeError, "has stopped"):
            async with self.client.worker(self.key, print) as worker:
                for task in asyncio.all_tasks() - before:
                    task.cancel()
                await asyncio.wait_for(worker.wait(), PATIENCE)

    async def test_block_of_a_watch_ends_while_another_task_reads(self):
        async def read():
            return [commit async for commit in commits]

        async with self.client.watch(self.key) as commits:
            reader = asyncio.create_task(read())
            await self.client.get(self.key)
        self.assertEqual(await asyncio.wait_for(reader, PATIENCE), [])

    async def test_lock_of_a_closed_client_is_lost(self):
        with self.assertRaises(varve.LeaseLostError), self.assertLogs("varve"):
            async with self.client.lock(self.key) as lock:
                await self.client.aclose()
                self.assertFalse(lock.is_held)

    async def test_load_takes_an_async_source(self):
        async def writes():
            yield varve.Put(self.key + "a", 1)
            yield varve.Put(self.key + "b", 2)
            yield varve.Delete(self.key + "a")

        self.assertEqual((await self.client.bulk_load(writes())).operations, 3)
        self.assertEqual([e.key async for e in self.client.scan(self.key)], [self.key + "b"])
