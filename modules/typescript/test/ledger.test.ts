// Values, options, frames and silent nodes. Needs a server at VARVE_URL.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { test } from 'node:test';
import { BulkLoadError, Client, ConflictError, UnknownOutcomeError } from 'varve';

const SERVER = new URL(String(process.env.VARVE_URL));
const newKey = () => `typescript/${crypto.randomUUID()}/`;

/** A path to the server that can fall silent, and poses as the node `first` of a cluster. */
async function startRelay() {
  const sockets: Socket[] = [];
  const server = createServer((client) => {
    const target = connect(Number(SERVER.port), SERVER.hostname);
    sockets.push(
      client.on('error', () => {}),
      target.on('error', () => {}),
    );
    target.setEncoding('latin1').on('data', (text: string) => {
      client.write(text.replace('\r\nVarve-Store-Id', '\r\nVarve-Node: first$&'), 'latin1');
    });
    client.setEncoding('latin1').on('data', (text: string) => {
      relay.requests.push(...(text.match(/^(?:GET|PUT|POST) \S+/) ?? []));
      const body = JSON.stringify({ members: [{ id: relay.silentMember, silentMs: 1000 }] });
      if (relay.silentMember && text.includes('silent-members')) {
        client.write(
          `HTTP/1.1 200 \r\nVarve-Store-Id: 0\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
        );
      } else if (!relay.isSilent) target.write(text, 'latin1');
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const relay = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests: [] as string[],
    isSilent: false,
    silentMember: '',
    /** Reads until a read is no request. */
    async useFrames(client: Client) {
      for (let before = -1; before !== relay.requests.length; await client.get('none')) {
        before = relay.requests.length;
        assert.ok(before < 10_000);
      }
    },
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
  return relay;
}

test('more calls than ids share one socket, and get their own responses', async () => {
  using relay = await startRelay();
  using client = new Client({ url: relay.url, timeoutMs: Infinity });
  await relay.useFrames(client);
  const keys = Array.from({ length: 1500 }, newKey);

  const revisions = await Promise.all(keys.map((key) => client.put(key, key, { ttlMs: 600_000 })));
  const entries = await Promise.all(keys.map((key) => client.get(key)));

  assert.deepEqual(
    entries.map((entry) => [entry?.text(), entry?.revision]),
    keys.map((key, at) => [key, revisions[at]]),
  );
  assert.ok(entries.every((entry) => entry?.expiresAt));
  assert.deepEqual(
    relay.requests.filter((request) => request.startsWith('PUT')),
    [],
  );
});

test('values of any size pass', async () => {
  using client = new Client();
  const key = newKey();
  for (const size of [0, ...Array.from({ length: 40 }, (_, at) => 10_840 + 2 * at), 32_000, 1e6]) {
    await client.put(key, '€'.repeat(size));
    assert.equal((await client.get(key))?.text(), '€'.repeat(size));
  }
});

test('a frame without a response has an unknown outcome', async () => {
  using relay = await startRelay();
  using client = new Client({ url: relay.url, timeoutMs: 1000, retryForMs: 0 });
  await relay.useFrames(client);
  await client.put(newKey(), '');
  relay.isSilent = true;

  await assert.rejects(client.put(newKey(), ''), UnknownOutcomeError);
});

for (const silentMember of ['first', '']) {
  const proof = silentMember ? 'the leader calls silent' : 'passes no probe';
  test(`calls leave a node that ${proof}`, { timeout: 60_000 }, async () => {
    using relay = await startRelay();
    using client = new Client({ url: [relay.url, SERVER.origin], timeoutMs: Infinity });
    await relay.useFrames(client);
    Object.assign(relay, { isSilent: true, silentMember });

    const calls = [client.get(newKey()), client.count({ prefix: newKey() })];
    assert.deepEqual(await Promise.all(calls), [undefined, 0]);
  });
}

test('what cannot be honored is refused before anything is sent', async () => {
  // biome-ignore lint/suspicious/noExplicitAny: these are the mistakes of JavaScript's callers
  using client: any = new Client({ fetch: () => assert.fail(), retryForMs: 0 });
  class Money {
    currency = 'EUR';
    readonly #cents = 5;
    get cents() {
      return this.#cents;
    }
  }
  const values = [
    new URLSearchParams('fee=2'),
    { file: Uint8Array.of(1) },
    [Buffer.of(1)],
    [undefined],
    { run() {} },
    new Money(),
    undefined,
  ];
  const calls = [
    ...values.map((value) => () => client.put('k', value)),
    () => client.put('k', '', { ttl: 60_000 }),
    () => client.put('k', '', 60_000),
    () => client.put('k', '', { ttlMs: Number.NaN }),
    () => client.get(42),
    () => client.get('k', { at: new Date(Number.NaN) }),
    () => client.commit([{ put: 'k', value: '', ttl: 1 }]),
    () => client.commit([], { where: [{ absent: 'k' }] }),
    () => client.commit([], { when: [{ exists: 'a', absent: 'b' }] }),
    () => client.deleteRange({ prefix: '' }),
    () => client.deleteRange({ prefix: undefined, end: 'm' }),
    () => client.scan({ prefx: 'a/' }).next(),
    () => client.bulkLoad([{ add: 'k', delta: 1 }]),
    () => client.transact(function* () {}),
    () => client.work('q', async function* () {}),
    () => client.work('q', () => {}, { concurrency: 1.5 }),
    () => client.configuration('p/', undefined),
    async () => new Client({ timeout: 5 } as object),
  ];
  for (const call of calls) await assert.rejects(call, /^(Type|Range)Error/, String(call));
});

test('money, dates and plain instances stay as they are', async () => {
  using client = new Client();
  const key = newKey();
  class Order {
    at = new Date(0);
    note = undefined;
  }
  await client.put(key, '\uFEFF{"big":12345678901234567.89,"fee":0.30000000000000004}');
  const read = (await client.get(key))?.json<{ fee: number }>();
  await client.put(key, { ...read, order: new Order() });

  assert.equal(read?.fee, 0.1 + 0.2);
  assert.equal(
    (await client.get(key))?.text(),
    '{"big":12345678901234567.89,"fee":0.30000000000000004,"order":{"at":"1970-01-01T00:00:00.000Z"}}',
  );
});

test('a long number is exact in every position, and only it needs a reviver', async (t) => {
  using client = new Client();
  const [key, long] = [newKey(), -9007199254740993n];
  const read = async (text: string) => {
    await client.put(key, text);
    const [entry] = await Array.fromAsync(client.scan({ prefix: key }));
    return entry?.json();
  };

  assert.equal(await read(`\n ${long}`), long);
  assert.deepEqual(await read(`[ ${long}]`), [long]);
  assert.deepEqual(await read(`[1,\t${long}]`), [1, long]);
  assert.deepEqual(await read(`{"a": ${long}}`), { a: long });
  assert.equal(JSON.stringify(await read('[1.5e-400]')), '[1.5e-400]');
  const parse = t.mock.method(JSON, 'parse');
  assert.deepEqual(await read(`["card${-long}e123"]`), [`card${-long}e123`]);
  assert.ok(parse.mock.calls.every((call) => call.arguments.length === 1));
});

test('a scan that would miss an appended key is refused', async () => {
  using client = new Client();
  const prefix = newKey();

  const statement = client.transact(async (transaction) => {
    transaction.append(`${prefix}lines/`, '');
    assert.deepEqual(await Array.fromAsync(transaction.scan({ prefix: `${prefix}other/` })), []);
    await Array.fromAsync(transaction.scan({ prefix }));
  });

  await assert.rejects(statement, /no name/);
});

test('tags name a state', async () => {
  using client = new Client();
  const prefix = newKey();
  const revision = await client.put(`${prefix}a`, 'good');
  await client.put(`${prefix}a`, 'bad');

  const tag = await client.tag('good', prefix, { at: revision });

  assert.deepEqual(
    [tag, ...(await client.tags(prefix))],
    Array(2).fill({ name: 'good', prefix, revision }),
  );
  assert.equal((await client.get(`${prefix}a`, { at: 'good' }))?.text(), 'good');
  assert.equal(await client.get(`${prefix}a`, { at: '2020-01-05T11:03:00Z' }), undefined);
  await assert.rejects(client.tag('good', prefix), ConflictError);
  assert.ok((await client.tag('good', prefix, { move: true })).revision > revision);
  assert.deepEqual(
    [await client.deleteTag('good', prefix), await client.deleteTag('good', prefix)],
    [true, false],
  );
});

test('a failed load tells how much is committed', async () => {
  using client = new Client();
  for (const [value, code] of [
    ['', 'KEY_TOO_LARGE'],
    [new Map(), 'SOURCE_FAILED'],
  ] as const) {
    const prefix = newKey();
    const writes = Array.from({ length: 3000 }, (_, at) => ({
      put: prefix + at,
      value: 'ü'.repeat(1000),
    }));

    const error = await client
      .bulkLoad([...writes, { put: 'k'.repeat(5000), value }])
      .catch((thrown) => thrown);

    assert.ok(error instanceof BulkLoadError);
    assert.deepEqual(
      [error.code, error.isExact, error.committed],
      [code, true, await client.count({ prefix })],
    );
  }
});

test('neither a token nor a source that never comes keeps a call waiting', {
  timeout: 60_000,
}, async () => {
  using tokenless = new Client({
    token: () => new Promise(() => {}),
    timeoutMs: 50,
    retryForMs: 0,
  });
  using client = new Client();
  const stop = new AbortController();
  async function* stuck() {
    yield { put: newKey(), value: '' };
    await new Promise(() => stop.abort());
  }

  await assert.rejects(tokenless.get('k'), { code: 'NO_TOKEN' });
  await assert.rejects(client.bulkLoad(stuck(), { signal: stop.signal }), { name: 'AbortError' });
});

test('a worker outlives a failing warn, and tells what its handler has thrown', async () => {
  using client = new Client({ warn: () => assert.fail() });
  const [queue, stop] = [newKey(), new AbortController()];
  for (const value of ['object', 'unprintable', 'stop']) await client.enqueue(queue, value);

  await client.work(
    queue,
    (job) => {
      if (job.text() === 'object') throw { code: 'E7', message: 'card declined' };
      if (job.text() === 'unprintable') throw Object.assign(new Error(), { toString: null });
      stop.abort();
    },
    { maxAttempts: 1, signal: stop.signal },
  );

  const dead = await fetch(new URL(`/v1/queues/jobs?dead=true&queue=${queue}`, SERVER));
  assert.match(await dead.text(), /E7.*card declined.*cannot be printed/);
});

test('a lock that a transaction requires is released after the commit', async () => {
  using client = new Client();
  const key = newKey();

  await client.transact(async (transaction) => {
    await using lock = await client.lock(key, { leaseMs: 3_600_000 });
    transaction.require(lock.fence);
    transaction.put(key, 'guarded');
  });

  await using _ = await client.lock(key, { timeoutMs: 0 });
  assert.equal((await client.get(key))?.text(), 'guarded');
});

test('a watch and a configuration that have ended say so', async () => {
  const [client, prefix] = [new Client({ warn: () => {} }), newKey()];
  const watch = await client.watch({ prefix, snapshot: true });
  const configuration = await client.configuration(prefix, () => 1, { optional: true });
  for await (const _ of watch) break;
  client.close();

  await assert.rejects(Array.fromAsync(watch), /has ended/);
  assert.throws(() => configuration.current, /no longer followed/);
});
