import { isUtf8 } from 'node:buffer';
import { checkOptions, checkValue, RANGE } from './checks.ts';
import {
  checkedKey,
  duration,
  fromMember,
  type Json,
  parseValue,
  stringify,
  toBytes,
  toMember,
  toText,
  toUrl,
  wellFormed,
} from './json.ts';

/** A key. Results have a key as bytes only if the key is not valid UTF-8. */
export type Key = string | Uint8Array;

/** A value. A string is stored as text, bytes as they are, and anything else as JSON. */
export type Value = string | Uint8Array | number | bigint | boolean | object | null;

/** A past state of the store: a revision, a time (also as ISO text), or the name of a tag. */
export type State = number | Date | string;

/** The keys that have `prefix`, from `start` up to, but without, `end`. */
export interface Range {
  prefix?: Key;
  start?: Key;
  end?: Key;
}

/** True while a lock is held with this token. */
export interface Fence {
  lock: string;
  token: bigint;
}

/** The operations of a bulk load. */
export type Write = { put: Key; value: Value; ttlMs?: number } | { delete: Key };

/**
 * The result of `get` is an entry, that of `add` is the sum, and that of `enqueue` is an id. `append`
 * writes a new key with a prefix, which is its result; such keys sort by their commits. To prevent
 * accidents, the range of `deleteRange` needs a bound, and no bound may be empty.
 */
export type Operation =
  | Write
  | { get: Key }
  | { append: Key; value: Value; ttlMs?: number }
  | { deleteRange: Range }
  | { add: Key; delta: number | bigint }
  | { increment: Key; delta: number | bigint }
  | { enqueue: string; value: Value; delayMs?: number };

/** `unchanged` is true if the key of the entry was not written or deleted since it was read. */
export type Condition = { exists: Key } | { absent: Key } | { unchanged: Entry } | Fence;

/** The outcome of a conditional transaction, with one result for each operation that ran. */
export interface Outcome {
  succeeded: boolean;
  revision: number;
  results: (Entry | bigint | Key | undefined)[];
}

interface CommitInfo {
  revision: number;
  time: Date;
  author?: string;
  message?: string;
}

/** A version of a key. It has no `entry` if the commit deleted the key. */
export interface Version extends CommitInfo {
  entry?: Entry;
}

/** The change of a key in a commit. It has no `entry` if the commit deleted the key. */
export interface Change {
  key: Key;
  entry?: Entry;
}

/** A commit, as a watch delivers it. Apply `deletedRanges` before `changes`. */
export interface Commit extends CommitInfo {
  deletedRanges: Range[];
  changes: Change[];
  /** To resume after this commit, even in another process, pass this text to a new watch. */
  position: string;
  /** A snapshot deletes the whole range of its watch, and then has all entries as its changes. */
  isSnapshot?: boolean;
}

/** The number of operations of a bulk load, and the revisions of its first and last commit. */
export interface Loaded {
  operations: number;
  firstRevision: number;
  revision: number;
}

/** A name for a state of a prefix, which keeps that state readable. */
export interface Tag {
  name: string;
  prefix: Key;
  revision: number;
}

/** A key that differs between two states. A side is missing if the key is absent there. */
export interface Difference {
  key: Key;
  before?: Entry;
  after?: Entry;
}

/** The revision of a revert, and the numbers of keys that the revert has written. */
export interface Reverted {
  revision: number;
  added: number;
  changed: number;
  removed: number;
}

const BINARY = 'application/octet-stream';

class Content {
  readonly #data: string | Uint8Array;
  readonly contentType: string;

  /** @internal */
  constructor(member: Json) {
    this.#data = member.bytes ?? fromMember(member.value);
    this.contentType = member.contentType ?? BINARY;
  }

  /** Returns the value. */
  bytes(): Uint8Array {
    return toBytes(this.#data);
  }

  /** Decodes the value as UTF-8, or throws a `TypeError`. */
  text(): string {
    return toText(this.#data);
  }

  /**
   * Parses the value as JSON. An integer that a `number` would round becomes a `bigint`, and any
   * other such number becomes an object of `JSON.rawJSON`, which is written back unchanged.
   */
  json<T = unknown>(): T {
    return parseValue(this.text());
  }
}

/** A key with its value. */
export class Entry extends Content {
  readonly key: Key;
  /** The revision of the key's last change. */
  readonly revision: number;
  readonly expiresAt: Date | undefined;

  /** @internal */
  constructor(member: Json) {
    super(member);
    this.key = member.key instanceof Uint8Array ? member.key : keyOf(member.key);
    this.revision = member.revision;
    this.expiresAt = member.expiresAt && new Date(member.expiresAt);
  }
}

/** @internal Returns the entry in the reply to `GET /v1/kv`. A proxy may have added to its tag. */
export function rawEntry(key: Key, headers: Json, body: Uint8Array): Entry {
  return new Entry({
    key: typeof key === 'string' ? key : asKey(key),
    bytes: new Uint8Array(body), // or it would keep all responses of its message in memory
    contentType: headers['content-type'],
    revision: Number(/-(\d+)/.exec(headers.etag)?.[1]),
    expiresAt: headers['varve-expires'],
  });
}

function asKey(bytes: Uint8Array): Key {
  return isUtf8(bytes) ? toText(bytes) : bytes;
}

/** One delivery of a job. */
export class Job extends Content {
  readonly id: string;
  /** The number of the job's earlier failures, plus 1. */
  readonly attempt: number;
  /** Is aborted if the job is no longer held, for example because it was canceled. */
  readonly signal: AbortSignal;

  /** @internal */
  constructor(member: Json, signal: AbortSignal) {
    super(member);
    this.id = member.id;
    this.attempt = member.failures + 1;
    this.signal = signal;
  }
}

/** @internal */
export const keyOf: (member: Json) => Key = fromMember;

/** @internal Returns the content of a value, and its content type. */
export function encode(value: Value): [string | Uint8Array, string] {
  if (typeof value === 'string') return [wellFormed(value), 'text/plain;charset=UTF-8'];
  if (value instanceof Uint8Array) return [value, BINARY];
  return [stringify(value), 'application/json'];
}

/** @internal */
export function operationJson(operation: Operation): Json {
  if ('put' in operation) {
    checkOptions(operation, 'put', 'value', 'ttlMs');
    return { put: putJson(keyJson(operation.put), operation) };
  }
  if ('get' in operation) {
    checkOptions(operation, 'get');
    return { get: { key: keyJson(operation.get) } };
  }
  if ('delete' in operation) {
    checkOptions(operation, 'delete');
    return { delete: { key: keyJson(operation.delete) } };
  }
  if ('add' in operation || 'increment' in operation) {
    const [name, key] =
      'add' in operation
        ? (['add', operation.add] as const)
        : (['increment', operation.increment] as const);
    checkOptions(operation, name, 'delta');
    checkValue('delta', operation.delta);
    return { [name]: { key: keyJson(key), delta: JSON.rawJSON(String(operation.delta)) } };
  }
  if ('append' in operation) {
    checkOptions(operation, 'append', 'value', 'ttlMs');
    return { put: putJson({ prefix: keyJson(operation.append), revision: true }, operation) };
  }
  if ('deleteRange' in operation) {
    checkOptions(operation, 'deleteRange');
    checkOptions(operation.deleteRange, ...RANGE);
    const bounds = Object.values(operation.deleteRange);
    if (bounds.length === 0 || !bounds.every((bound) => bound?.length > 0)) {
      throw new TypeError('A range to delete needs a prefix, a start or an end, and none empty.');
    }
    return { deleteRange: new Bounds(operation.deleteRange).json() };
  }
  checkOptions(operation, 'enqueue', 'value', 'delayMs');
  const [content, contentType] = encode(operation.value);
  const delay = operation.delayMs ? duration(operation.delayMs) : undefined;
  return { enqueue: { queue: operation.enqueue, value: toMember(content), contentType, delay } };
}

function keyJson(key: Key): Json {
  return toMember(checkedKey(key));
}

function putJson(key: Json, { value, ttlMs }: { value: Value; ttlMs?: number }): Json {
  const [content, contentType] = encode(value);
  return { key, value: toMember(content), contentType, ttl: ttlMs && duration(ttlMs) };
}

/** @internal */
export function conditionJson(condition: Condition): Json {
  if ('exists' in condition) {
    checkOptions(condition, 'exists');
    return { key: keyJson(condition.exists), exists: true };
  }
  if ('absent' in condition) {
    checkOptions(condition, 'absent');
    return { key: keyJson(condition.absent), exists: false };
  }
  if ('lock' in condition) {
    checkOptions(condition, 'lock', 'token');
    return { fence: fenceJson(condition) };
  }
  checkOptions(condition, 'unchanged');
  if (!condition.unchanged)
    throw new TypeError('unchanged needs an entry. For a key that has none, use absent.');
  const { key, revision } = condition.unchanged;
  checkValue('after', revision);
  return { key: keyJson(key), revision: { eq: revision } };
}

/** @internal */
export function fenceJson({ lock, token }: Fence): Json {
  return { lock, token: JSON.rawJSON(String(token)) };
}

/** @internal */
export function resultOf({ get, put, add, enqueue }: Json): Outcome['results'][number] {
  if (get?.entry) return new Entry(get.entry);
  if (put?.key) return keyOf(put.key);
  return add ? BigInt(add.text) : enqueue?.id;
}

/** @internal */
export function tagOf({ name, prefix = '', revision }: Json): Tag {
  return { name, prefix: keyOf(prefix), revision };
}

/** @internal */
export function snapshotOf(
  bounds: Bounds,
  members: Json[],
  revision: number,
  position: string,
): Commit {
  const changes = members
    .map((member) => new Entry(member))
    .map((entry) => ({ key: entry.key, entry }));
  const deletedRanges = [bounds.json(asKey)];
  return { revision, time: new Date(), deletedRanges, changes, position, isSnapshot: true };
}

/** @internal */
export function versionOf(member: Json, key: Json): Version {
  return {
    ...infoOf(member),
    entry: member.deleted ? undefined : new Entry({ ...member, key }),
  };
}

function infoOf({ revision, time, author, message }: Json): CommitInfo {
  return { revision, time: new Date(time), author, message };
}

/** @internal */
export function differenceOf({ key, before, after }: Json): Difference {
  const side = (member: Json) => member && new Entry({ ...member, key });
  return { key: keyOf(key), before: side(before), after: side(after) };
}

/** @internal */
export function commitOf(parts: Json[], position: string): Commit {
  const info = infoOf(parts.at(-1));
  const change = (member: Json) => ({
    key: keyOf(member.key),
    entry: member.deleted ? undefined : new Entry({ ...member, revision: info.revision }),
  });
  const range = ({ start, end }: Json) => ({
    start: start && keyOf(start),
    end: end && keyOf(end),
  });
  return {
    ...info,
    deletedRanges: parts.flatMap((part) => part.deletedRanges ?? []).map(range),
    changes: parts.flatMap((part) => part.changes).map(change),
    position,
  };
}

/** @internal */
export function stateText(state: State): string {
  return state instanceof Date ? state.toISOString() : String(state);
}

/** @internal */
export function stateMember(state: State | undefined, tagName = 'revision'): Json {
  if (state === undefined) return {};
  checkValue('at', state);
  // The name of a tag begins with a letter.
  if (state instanceof Date || /^\d{4}-/.test(String(state))) return { at: stateText(state) };
  return { [typeof state === 'string' ? tagName : 'revision']: state };
}

function compare(one: Uint8Array, other: Uint8Array): number {
  const at = one.findIndex((byte, index) => byte !== other[index]);
  return at < 0 ? one.length - other.length : (one[at] ?? 0) - (other[at] ?? -1);
}

/** @internal A range as two keys. An empty key is no bound. */
export class Bounds {
  readonly #start: Uint8Array;
  readonly #end: Uint8Array;

  constructor(range: Range) {
    const prefix = toBytes(range.prefix ?? '');
    const start = toBytes(range.start ?? '');
    const end = toBytes(range.end ?? '');
    const stem = prefix.subarray(0, prefix.findLastIndex((byte) => byte !== 0xff) + 1);
    const above = stem.map((byte, at) => (at === stem.length - 1 ? byte + 1 : byte));
    this.#start = compare(prefix, start) > 0 ? prefix : start;
    this.#end = end.length === 0 || (above.length > 0 && compare(above, end) < 0) ? above : end;
  }

  get isEmpty(): boolean {
    return this.#end.length > 0 && compare(this.#end, this.#start) <= 0;
  }

  contains(key: Uint8Array): boolean {
    return (
      compare(this.#start, key) <= 0 && (this.#end.length === 0 || compare(key, this.#end) < 0)
    );
  }

  /** Returns what a scan has left after `key`. */
  after(key: Key, reverse?: boolean): Bounds {
    if (reverse) return new Bounds({ start: this.#start, end: key });
    return new Bounds({ start: Uint8Array.of(...toBytes(key), 0), end: this.#end });
  }

  query(): Json {
    return { encoding: 'base64url', ...this.json(toUrl) };
  }

  json(form: (key: Uint8Array) => Json = toMember): Json {
    const bound = (key: Uint8Array) => (key.length > 0 ? form(key) : undefined);
    return { start: bound(this.#start), end: bound(this.#end) };
  }
}
