// Makes the calls of scenarios.yaml, one JSON object on each line.

import { createInterface } from 'node:readline';
import { Client, type Configuration, type Lock, RejectedError, type Transaction, VarveError } from 'varve';

const client = new Client();
let held: Lock;
let configuration: Configuration<number>;
let stopping: AbortController;
let worker: Promise<void>;

async function all<T, R>(items: AsyncIterable<T>, convert: (item: T) => R, limit = Infinity) {
  const found: R[] = [];
  for await (const item of items) if (found.push(convert(item)) === limit) break;
  return found;
}

async function repeat<T>(times: number, call: () => Promise<T>) {
  let last: T | undefined;
  while (times-- > 0) last = await call();
  return last;
}

/** Reads through the client, and in a transaction. */
async function both<T>(read: (reader: Client | Transaction) => Promise<T>) {
  return [await read(client), await client.transact(read)];
}

const newest = (range: object) => both((reader) => all(reader.scan({ ...range, reverse: true }), (entry) => entry.text()));

const calls: Record<string, (step: any) => unknown> = {
  get: async ({ key, at }) => (await client.get(key, { at }))?.text(),
  put: ({ key, value }) => client.put(key, value),
  delete: ({ key }) => client.delete(key),
  scan: (range) => all(client.scan(range), (entry) => entry.key),
  count: async (range) => (await all(client.scan(range), String)).length,
  countInTransaction: ({ prefix }) =>
    client.transact(async (tx) => {
      tx.put(`${prefix}own`, '');
      return (await all(tx.scan({ prefix }), String)).length;
    }),
  append: ({ prefix, value }) => client.append(prefix, value),
  payIn: ({ key, delta }) =>
    client.transact(async (tx) => {
      await tx.get(`${key}/other`);
      tx.increment(key, BigInt(delta));
    }),
  newest,
  oldestOfNewest: async (range) => (await newest(range)).map((texts) => texts.at(-1)),
  countKeys: (range) => both((reader) => reader.count(range)),
  snapshot: async ({ prefix }) => {
    const found = [];
    for await (const { changes, isSnapshot } of await client.watch({ prefix, snapshot: true })) {
      found.push(changes.map((change) => change.entry?.text()));
      if (!isSnapshot) return found;
      await client.append(prefix, 'later');
    }
  },
  load: async ({ prefix, count }) => {
    const writes = Array.from({ length: count }, (_, n) => ({ put: prefix + `${n}`.padStart(4, '0'), value: `${n}` }));
    return (await client.bulkLoad(writes)).operations;
  },
  deleteRange: (range) => client.deleteRange(range),
  add: ({ key, delta, times }) =>
    repeat(times, async () => String((await client.commit([{ add: key, delta: BigInt(delta) }])).results[0])),
  increment: ({ key, workers, times }) => {
    const once = () =>
      client.transact(async (tx) => {
        const [entry] = await Promise.all([tx.get(key), tx.get(key)]);
        tx.put(key, Number(entry?.text()) + 1);
        await tx.get(key);
      });
    return Promise.all(Array.from({ length: workers }, () => repeat(times, once)));
  },
  putIfAbsent: async ({ key, value }) =>
    (await client.commit([{ put: key, value }], { when: [{ absent: key }] })).succeeded,
  visit: ({ key }) =>
    client.transact(async (tx) => {
      const document = (await tx.get(key))?.json<{ visits: number }>();
      tx.put(key, { ...document, visits: Number(document?.visits) + 1 });
    }),
  throwInTransaction: ({ key }) =>
    client.transact(async (tx) => {
      tx.put(key, '');
      await tx.get(key);
      throw new RangeError();
    }),
  writeBesideTransaction: ({ key }) => client.transact(() => client.put(key, '')),
  history: ({ key }) => all(client.history(key), (version) => version.entry?.text()),
  diff: (options) => all(client.diff(options), (d) => [d.key, d.before?.text(), d.after?.text()]),
  revert: async ({ prefix, to }) => (await client.revert(prefix, to)).changed,
  undo: async ({ revision }) => (await client.undo(revision)).removed,
  watch: async ({ prefix, after, commits }) =>
    all(await client.watch({ prefix, after }), (commit) => commit.changes[0]?.entry?.text(), commits),
  lock: async ({ name, waitMs }) => {
    try {
      held = await client.lock(name, { timeoutMs: waitMs, leaseMs: 6000 });
      return true;
    } catch (error) {
      if (error instanceof DOMException && error.name === 'TimeoutError') return false;
      throw error;
    }
  },
  putFenced: async ({ key, value }) =>
    (await client.commit([{ put: key, value }], { when: [held.fence] })).succeeded,
  isHeld: () => held.isHeld || !held.signal.aborted,
  unlock: () => held.release(),
  enqueue: ({ queue, value, times }) => repeat(times, () => client.enqueue(queue, value)),
  startWorker: ({ queue, counter }) => {
    stopping = new AbortController();
    worker = client.work(
      queue,
      (job, tx) => {
        tx.add(counter);
        if (job.text() === 'reject') throw new RejectedError('rejected');
        if (job.text() === 'fail once' && job.attempt === 1) throw new RangeError();
      },
      { concurrency: 2, leaseMs: 6000, signal: stopping.signal },
    );
  },
  stopWorker: () => {
    stopping.abort();
    return worker;
  },
  configure: async ({ prefix }) => {
    configuration = await client.configuration(prefix, (entries) => {
      const limit = Number(entries.get('limit')?.text());
      if (!(limit > 0)) throw new RejectedError('The limit must be positive.');
      return limit;
    });
    return configuration.current;
  },
  limit: () => configuration.current,
};

const names: Record<string, string> = { RangeError: 'APPLICATION', Error: 'MISUSE', RejectedError: 'REJECTED' };
for await (const line of createInterface({ input: process.stdin })) {
  const { call, ...step } = JSON.parse(line);
  try {
    console.log(JSON.stringify({ result: (await calls[call]?.(step)) ?? null }));
  } catch (error: any) {
    console.log(JSON.stringify({ error: error instanceof VarveError ? error.code : (names[error.name] ?? error.stack) }));
  }
}
client.close();
