/* Finds and reads locks and queues by their keys, which docs/reference/locks-and-queues.md describes. */

import {call} from './api.js';
import {prefixEnd, toJson, toText} from './bytes.js';
import {readableParts} from './session.js';
import {
  countKeys, decode, intersection, keyQuery, prefixRange, readEntries, readEntry, streamEntries, transact,
} from './store.js';

const MARKER = /^(.+?)\/_(leases|jobs|dead|claims|deliveries|errors)\//s;
const KEYS_A_PAGE = 1000;
const MAX_PAGES = 200;
const MAX_NAMES = 200;
const LISTED_LEASES = 100;
const READ_CLAIMS = 10_000;
const DEAD_LETTERS_A_PAGE = 50;

async function readFirst(range, options, signal) {
  const entries = [];
  for await (const entry of streamEntries(range, options, signal)) {
    entries.push(decode(entry));
  }
  return entries;
}

/**
 * Returns the names of the `locks` and `queues` with a prefix, the large folders that were `skipped`, and whether the
 * search `isComplete` otherwise. No registry lists them, because its keys would need rights outside of their names.
 */
export async function discover(prefix, signal) {
  const found = {locks: new Set(), queues: new Set(), skipped: []};
  const ranges = readableParts(prefixRange(prefix));
  for (let page = 0; ranges.length && page < MAX_PAGES && found.locks.size + found.queues.size < MAX_NAMES; page++) {
    const range = ranges.shift();
    const keys = (await readFirst(range, {keysOnly: true, limit: KEYS_A_PAGE}, signal)).map(({key}) => key);
    for (const [, name, kind] of keys.map(key => MARKER.exec(key) ?? [])) {
      ({leases: found.locks, jobs: found.queues, dead: found.queues})[kind]?.add(name);
    }
    if (keys.length === KEYS_A_PAGE) {
      ranges.unshift(...after(keys, prefix, found.skipped).flatMap(rest => intersection(rest, range) ?? []));
    }
  }
  const [locks, queues] = [found.locks, found.queues].map(names => [...names].slice(0, MAX_NAMES));
  const isComplete = !ranges.length && Math.max(found.locks.size, found.queues.size) <= MAX_NAMES;
  return {locks, queues, skipped: [...new Set(found.skipped)], isComplete};
}

/** Returns the ranges that are searched after a full page. A deep queue or a large folder costs one page. */
function after(keys, prefix, skipped) {
  const last = keys.at(-1);
  const from = start => start === null ? [] : [{start, end: null}];
  if (MARKER.test(last)) {
    return from(prefixEnd(MARKER.exec(last)[0]));
  }
  let folder = last.slice(0, last.lastIndexOf('/') + 1);
  while (!keys[0].startsWith(folder)) {
    folder = folder.slice(0, folder.slice(0, -1).lastIndexOf('/') + 1);
  }
  if (folder.length <= prefix.length || keys.some(key => MARKER.test(key))) {
    return from(`${last}\0`);
  }
  skipped.push(folder);
  // The folder may itself be a lock or a queue.
  const own = intersection(prefixRange(`${folder}_`), {start: `${last}\0`, end: null});
  return [...own ? [own] : [], ...from(prefixEnd(folder))];
}

/** Returns when a key got its newest version below the revision `before`, unless that version is pruned. */
async function writtenAt(key, before, signal) {
  const {versions} = await call('GET', '/v1/history', {query: {...keyQuery(key), limit: 1, before}, signal});
  return versions[0]?.time;
}

/** Returns the `holder` of a lock, if it has one, and the first `waiters` of `waiterCount`. */
export async function readLock(name, signal) {
  const [range, holderKey] = [prefixRange(`${name}/_leases/`), `${name}/_holder`];
  const [leases, stored] = await Promise.all([readFirst(range, {limit: LISTED_LEASES}, signal), readEntry(holderKey)]);
  const count = leases.length < LISTED_LEASES ? leases.length : await countKeys(range, undefined, signal);
  const owners = leases.map(({value}) => value.slice(value.indexOf(' ') + 1));
  if (!stored || stored.value !== leases[0]?.value) {
    return {name, waiters: owners, waiterCount: count};
  }
  const token = Number(/;token=(\d+)/.exec(stored.contentType ?? '')?.[1] ?? stored.revision);
  const since = await writtenAt(holderKey, token + 1, signal);
  const holder = {owner: owners[0], token, since, expiresAt: leases[0].expiresAt};
  return {name, holder, waiters: owners.slice(1), waiterCount: count - 1};
}

/** Returns the number of jobs of a queue in each state, and when its `oldest` job was added. */
export async function readQueue(name, signal) {
  const range = folder => prefixRange(`${name}/_${folder}/`);
  const [depth, claimed, dead, claims, [first]] = await Promise.all([
    ...['jobs', 'claims', 'dead'].map(folder => countKeys(range(folder), undefined, signal)),
    readFirst(range('claims'), {limit: READ_CLAIMS}, signal),
    readFirst(range('jobs'), {limit: 1, keysOnly: true}, signal),
  ]);
  const running = claims.filter(({value}) => value !== 'delayed').length;
  const oldest = first && await writtenAt(first.key, undefined, signal);
  const [ready, delayed] = [Math.max(0, depth - claimed), Math.max(0, claimed - running)];
  return {name, depth, ready, running, delayed, dead, oldest};
}

/** Returns a page of the dead `letters` of a queue, and whether there are `more`. It begins after the key `last`. */
export async function readDeadLetters(name, last) {
  const range = prefixRange(`${name}/_dead/`);
  const page = await readEntries({...range, start: last ? `${last}\0` : range.start}, {limit: DEAD_LETTERS_A_PAGE});
  const letters = page.entries.map(entry => ({...entry, id: entry.key.slice(range.start.length)}));
  return {letters, more: page.nextPageToken !== undefined};
}

/** Returns the `attempts`, the last `error` and the `time` of a dead letter, as far as they were recorded. */
export async function readFailure(name, {id}) {
  const entry = await readEntry(`${name}/_errors/${id}`);
  try {
    return {...JSON.parse(toText(entry?.value ?? '{}'))};
  } catch {
    return {}; // another program wrote it
  }
}

/** Commits `operations`, and removes a dead letter with its records. Returns false if the letter has changed. */
async function resolve(name, {key, id, revision}, compare, operations) {
  const records = [`errors/${id}`, `claims/${id}`, `deliveries/${id}`, `deliveries/${id}/attempts`];
  const deletions = [key, ...records.map(record => `${name}/_${record}`)].map(each => ({delete: {key: toJson(each)}}));
  const isUnchanged = {key: toJson(key), revision: {eq: revision}};
  return (await transact({compare: [isUnchanged, ...compare], success: [...operations, ...deletions]})).succeeded;
}

/** Makes a dead letter a job again, with the same ID and no attempts. Returns false if another client was first. */
export function requeue(name, letter) {
  const key = toJson(`${name}/_jobs/${letter.id}`);
  const put = {key, value: toJson(letter.value), contentType: letter.contentType};
  return resolve(name, letter, [{key, exists: false}], [{put}]);
}

/** Deletes a dead letter. Returns false if another client was first. */
export const discard = (name, letter) => resolve(name, letter, [], []);
