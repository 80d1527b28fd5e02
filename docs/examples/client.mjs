#!/usr/bin/env node
// A Varve client for Node.js 20 or newer that needs only the standard library.
// Usage: client.mjs increment | watch | lock    (reads VARVE_URL and VARVE_TOKEN)
import {randomUUID} from 'node:crypto';
import {createInterface} from 'node:readline/promises';
import {setTimeout as sleep} from 'node:timers/promises';

const url = process.env.VARVE_URL ?? 'http://127.0.0.1:8080';
if (!/^https?:/.test(url)) throw new Error(`VARVE_URL is ${url}. It must begin with http:// or https://.`);
const auth = process.env.VARVE_TOKEN ? {Authorization: `Bearer ${process.env.VARVE_TOKEN}`} : {};
const isTemporary = status => [429, 502, 503, 504].includes(status);

/** Thrown if the server has refused a request, and would refuse the same request again. */
class Refusal extends Error {}

/** Runs a transaction, and retries for up to 2 minutes. If `once` is true, the server applies it at most once. */
const txn = (body, {once = true} = {}) => post('/v1/txn', body, once);

async function post(path, body, once = false) {
  const headers = {...auth, 'Content-Type': 'application/json', ...(once && {'Idempotency-Key': randomUUID()})};
  for (const deadline = performance.now() + 120_000; performance.now() < deadline; await sleep(500)) {
    // Unlike AbortSignal.timeout, this timer keeps the process alive while a request to a crashed server is pending.
    const connection = new AbortController(), {signal} = connection;
    const timeout = setTimeout(() => connection.abort(), 15_000);
    try {
      const response = await fetch(url + path, {method: 'POST', headers, body: JSON.stringify(body), signal});
      const result = await response.json();
      if (response.ok) return result;
      if (!isTemporary(response.status) && !['IDEMPOTENCY_IN_PROGRESS', 'TRANSACTION_CONFLICT'].includes(result.code)) {
        throw new Refusal(result.detail);
      }
    } catch (error) {
      if (error instanceof Refusal) throw error;
    } finally {
      clearTimeout(timeout);
    }
  }
  throw new Error(`No response from ${url}. The transaction may or may not be committed.`);
}

/**
 * Reads the keys, passes their values to `work`, and writes the keys and values of the object that `work` returns.
 * Starts again if another client has changed one of the keys in the meantime.
 */
async function transact(keys, work) {
  for (;; await sleep(Math.random() * 5)) {
    const read = await txn({success: keys.map(key => ({get: {key}}))}, {once: false});
    const entries = read.results.map(result => result.get.entry);
    const writes = await work(...entries.map(entry => entry?.value));
    const compare = keys.map((key, i) => entries[i] ? {key, revision: {eq: entries[i].revision}} : {key, exists: false});
    const success = Object.entries(writes).map(([key, value]) => ({put: {key, value}}));
    if ((await txn({compare, success})).succeeded) return writes;
  }
}

/**
 * Yields the watch events for `keys`, such as {prefix: 'a/'}, and resumes the watch after each failure. If there is
 * no start position, or the server cannot resume there, yields {reset: true} and then a snapshot of the keys.
 * After a failure, the parts of a commit that is larger than 1 MiB may be yielded a second time.
 */
async function* watch(keys, after) {
  for (;; await sleep(500)) {
    const connection = new AbortController();
    const silence = setTimeout(() => connection.abort(), 15_000);
    try {
      const query = new URLSearchParams({...keys, ...(after === undefined ? {snapshot: true} : {after}), progress: 'PT5S'});
      const response = await fetch(`${url}/v1/watch?${query}`, {headers: auth, signal: connection.signal});
      if (response.status === 410) after = undefined;
      if (response.status === 410 || isTemporary(response.status)) continue;
      if (!response.ok) throw new Refusal((await response.json()).detail);
      if (after === undefined) yield {reset: true};
      let rest = '';
      for await (const text of response.body.pipeThrough(new TextDecoderStream())) {
        silence.refresh();
        const lines = (rest + text).split('\n');
        rest = lines.pop();
        for (const event of lines.map(line => JSON.parse(line)).filter(event => !event.goaway && !event.problem)) {
          yield event;
          const revision = event.revision ?? event.progress ?? event.snapshotEnd;
          if (revision !== undefined && (!event.part || event.last)) {
            after = `${response.headers.get('Varve-Store-Id')}-${revision}`;
          }
        }
      }
    } catch (error) {
      if (error instanceof Refusal) throw error;
    } finally {
      clearTimeout(silence);
      connection.abort();
    }
  }
}

/**
 * Runs `work` while holding the lock `name`, which is the same lock as Java's VarveClient.lock(name). `work` receives
 * the fencing token, and a condition that makes a `txn` fail if the lock has been lost.
 */
async function withLock(name, owner, work) {
  const me = {lock: name, requestId: randomUUID()};
  let token, renewals;
  try {
    while (token === undefined) {
      ({token} = await post('/v1/locks/acquire', {...me, owner, maxWait: 'PT10S'}));
    }
    const held = {lock: name, token};
    renewals = setInterval(() => post('/v1/locks/renew', held).catch(console.error), 5_000);
    return await work(token, {fence: held});
  } finally {
    clearInterval(renewals);
    await post('/v1/locks/release', me);
  }
}

if (process.argv[2] === 'increment') {
  for (let i = 0; i < 20; i++) {
    await transact(['demo/counter'], count => ({'demo/counter': String(Number(count ?? 0) + 1)}));
  }
} else if (process.argv[2] === 'watch') {
  for await (const event of watch({prefix: 'demo/'})) {
    if (event.reset) console.log('snapshot');
    for (const {start = '', end = ''} of event.deletedRanges ?? []) console.log(`${start}..${end} (deleted)`);
    for (const entry of event.entry ? [event.entry] : event.changes ?? []) console.log(entry.key, entry.value ?? '(deleted)');
  }
} else if (process.argv[2] === 'lock') {
  await withLock('locks/report', 'node', async (token, fence) => {
    const terminal = createInterface({input: process.stdin, output: process.stdout});
    console.log(`Holding the lock with token ${token}. Press Enter to write and release.`);
    for await (const _ of terminal) break;
    terminal.close();
    const {succeeded} = await txn({compare: [fence], success: [{put: {key: 'report', value: 'by node'}}]});
    console.log(succeeded ? 'Written.' : 'Refused: the lock is lost.');
  });
} else {
  console.error('Usage: client.mjs increment | watch | lock');
  process.exitCode = 1;
}
