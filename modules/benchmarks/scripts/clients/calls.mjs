// The calls of compare.py in TypeScript. Reads a round from each line of its input, and prints the rate.

import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream/promises';
import pg from 'pg';
import { from as copyFrom } from 'pg-copy-streams';
import { Client } from 'varve';

const [workload, callers] = [process.argv[2], Number(process.argv[3])];
const [VALUE, LARGE, LOAD_ENTRIES] = [
  'v'.repeat(100),
  randomBytes(32 << 10).toString('hex'),
  100_000,
];
const SERIALIZATION_FAILURE = '40001';
const STATEMENTS = {
  get: 'SELECT v FROM kv WHERE k = $1',
  put: 'INSERT INTO kv VALUES ($1, $2) ON CONFLICT (k) DO UPDATE SET v = excluded.v',
  scan: 'SELECT k, v FROM kv WHERE k >= $1 ORDER BY k LIMIT 100',
  claim: `UPDATE job SET due = now() + interval '30 s' WHERE id = (SELECT id FROM job
    WHERE due <= now() ORDER BY due, id FOR UPDATE SKIP LOCKED LIMIT 1) RETURNING id`,
  finish: `WITH done AS (DELETE FROM job WHERE id = $1 RETURNING id)
    INSERT INTO result SELECT id, 'sent' FROM done`,
};

const random = (below) => Math.floor(Math.random() * below);
const padded = (prefix, number) => `${prefix}/${String(number).padStart(4, '0')}`;
const key = (keys = 2000) => padded('k', random(keys));
const largeKey = () => `l/${random(100)}`;

/** In the order of their keys, or a deadlock would stop two callers of PostgreSQL for a second. */
function moves() {
  const first = random(2000);
  const both = [first, (first + 1 + random(1999)) % 2000].map((number) => padded('a', number));
  return both.map((account, at) => [account, at ? 1 : -1]).sort();
}

function* newKeys() {
  const prefix = randomBytes(4).toString('hex');
  for (let n = 0; n < LOAD_ENTRIES; n++) yield `n/${prefix}/${(n * 7919) % LOAD_ENTRIES}`;
}

function* copyChunks() {
  let chunk = '';
  for (const name of newKeys()) {
    chunk += `${name}\t${VALUE}\n`;
    if (chunk.length < 65_536) continue;
    yield chunk;
    chunk = '';
  }
  yield chunk;
}

const client = new Client();
const connections = Array.from({ length: callers }, () => new pg.Client(process.env.DSN));
await Promise.all(connections.map((connection) => connection.connect()));
const sql = async (connection, name, ...values) =>
  (await connection.query({ name, text: STATEMENTS[name], values })).rows;

const calls = {
  varve: {
    get: async () => (await client.get(key())).text(),
    put: () => client.put(key(), VALUE),
    transfer: (_, all = moves()) =>
      client.transact(async (tx) => {
        for (const [account, delta] of all)
          tx.put(account, Number((await tx.get(account)).text()) + delta);
      }),
    scan: () =>
      Array.fromAsync(client.scan({ prefix: 'k/', start: key(1900), limit: 100 }), (entry) => [
        entry.key,
        entry.text(),
      ]),
    load: () => client.bulkLoad(newKeys().map((put) => ({ put, value: VALUE }))),
    'get-64k': async () => (await client.get(largeKey())).text(),
    'put-64k': () => client.put(largeKey(), LARGE),
    jobs: (jobs) => {
      const [seen, stop] = [new Set(), new AbortController()];
      const handle = (job, tx) => {
        tx.put(`result/${job.id}`, 'sent');
        if (seen.add(job.id).size === jobs) stop.abort();
      };
      return client.work('jobs', handle, { concurrency: callers, signal: stop.signal });
    },
  },
  postgresql: {
    get: async (connection) => (await sql(connection, 'get', key()))[0].v,
    put: (connection) => sql(connection, 'put', key(), VALUE),
    transfer: async (connection) => {
      for (const all = moves(); ;) {
        try {
          await connection.query('BEGIN ISOLATION LEVEL SERIALIZABLE');
          for (const [account, delta] of all) {
            const [{ v }] = await sql(connection, 'get', account);
            await sql(connection, 'put', account, Number(v) + delta);
          }
          return await connection.query('COMMIT');
        } catch (error) {
          if (error.code !== SERIALIZATION_FAILURE) throw error;
          await connection.query('ROLLBACK');
        }
      }
    },
    scan: (connection) => sql(connection, 'scan', key(1900)),
    load: (connection) =>
      pipeline(copyChunks(), connection.query(copyFrom('COPY loaded FROM STDIN'))),
    'get-64k': async (connection) => (await sql(connection, 'get', largeKey()))[0].v,
    'put-64k': (connection) => sql(connection, 'put', largeKey(), LARGE),
    jobs: () =>
      Promise.all(
        connections.map(async (connection) => {
          for (;;) {
            const [job] = await sql(connection, 'claim');
            if (!job) return;
            await sql(connection, 'finish', job.id);
          }
        }),
      ),
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const [server, seconds, jobs] = JSON.parse(line);
  const began = performance.now();
  let done = 0;
  const repeat = async (connection) => {
    while (performance.now() < began + 1000 * seconds) {
      await calls[server][workload](connection);
      done += workload === 'load' ? LOAD_ENTRIES : 1;
    }
  };
  if (workload === 'job') done = await calls[server].jobs(jobs).then(() => jobs);
  else await Promise.all(connections.map(repeat));
  console.log((1000 * done) / (performance.now() - began));
}
client.close();
await Promise.all(connections.map((connection) => connection.end()));
