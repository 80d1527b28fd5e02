import {
  duration,
  fromMember,
  type Json,
  parse,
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

/** A past state of the store: a revision, a time, or the name of a tag. */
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

/** The result of `get` is an entry, that of `add` is the sum, and that of `enqueue` is an id. */
export type Operation =
  | { get: Key }
  | { put: Key; value: Value; ttlMs?: number }
  | { delete: Key }
  | { add: Key; delta: number | bigint }
  | { enqueue: string; value: Value; delayMs?: number };

/** `unchanged` is true if the key of the entry was not written or deleted since it was read. */
export type Condition = { exists: Key } | { absent: Key } | { unchanged: Entry } | Fence;

/** The outcome of a conditional transaction, with one result for each operation that ran. */
export interface Outcome {
  succeeded: boolean;
  revision: number;
  results: (Entry | bigint | string | undefined)[];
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

class Content {
  readonly #data: string | Uint8Array;
  readonly contentType: string | undefined;

  /** @internal */
  constructor(member: Json) {
    this.#data = fromMember(member.value);
    this.contentType = member.contentType;
  }

  /** Returns the value. */
  bytes(): Uint8Array {
    return toBytes(this.#data);
  }

  /** Decodes the value as UTF-8, or throws a `TypeError`. */
  text(): string {
    return toText(this.#data);
  }

  /** Parses the value as JSON. An integer that a `number` would round becomes a `bigint`. */
  json<T = unknown>(): T {
    return parse(this.text());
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
    this.key = keyOf(member.key);
    this.revision = member.revision;
    this.expiresAt = member.expiresAt && new Date(member.expiresAt);
  }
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
  if (value instanceof Uint8Array) return [value, 'application/octet-stream'];
  if (ArrayBuffer.isView(value)) {
    throw new TypeError('A value must be a string, a Uint8Array, or something that JSON can hold.');
  }
  return [stringify(value), 'application/json'];
}

/** @internal */
export function operationJson(operation: Operation): Json {
  if ('get' in operation) return { get: { key: toMember(operation.get) } };
  if ('delete' in operation) return { delete: { key: toMember(operation.delete) } };
  if ('add' in operation) {
    if (typeof operation.delta === 'number' && !Number.isSafeInteger(operation.delta)) {
      throw new RangeError('A delta must be a safe integer, or a bigint.');
    }
    return { add: { key: toMember(operation.add), delta: operation.delta } };
  }
  const [content, contentType] = encode(operation.value);
  const value = { value: toMember(content), contentType };
  if ('put' in operation) {
    const ttl = operation.ttlMs === undefined ? undefined : duration(operation.ttlMs);
    return { put: { key: toMember(operation.put), ...value, ttl } };
  }
  const delay = operation.delayMs ? duration(operation.delayMs) : undefined;
  return { enqueue: { queue: operation.enqueue, ...value, delay } };
}

/** @internal */
export function conditionJson(condition: Condition): Json {
  if ('exists' in condition) return { key: toMember(condition.exists), exists: true };
  if ('absent' in condition) return { key: toMember(condition.absent), exists: false };
  if ('lock' in condition) return { fence: { lock: condition.lock, token: condition.token } };
  return { key: toMember(condition.unchanged.key), revision: { eq: condition.unchanged.revision } };
}

/** @internal */
export function resultOf({ get, add, enqueue }: Json): Outcome['results'][number] {
  if (get?.entry) return new Entry(get.entry);
  return add ? BigInt(add.text) : enqueue?.id;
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
  if (state instanceof Date) return { at: stateText(state) };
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
    if (typeof range !== 'object' || range instanceof Uint8Array) {
      throw new TypeError("A range is an object, such as { prefix: 'users/' }.");
    }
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

  after(key: Key): Bounds {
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
