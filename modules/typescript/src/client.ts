import { load } from './bulk.ts';
import { checkFunction, checkOptions, checkValue, RANGE } from './checks.ts';
import { Configuration, type Parser } from './configuration.ts';
import { VarveError } from './errors.ts';
import { checkedKey, duration, type Json, toMember, toUrl } from './json.ts';
import { Lock, type LockOptions } from './leases.ts';
import { get, post, queryOf, type Request, withMessage } from './messages.ts';
import {
  Bounds,
  type Condition,
  conditionJson,
  type Difference,
  differenceOf,
  Entry,
  encode,
  type Key,
  type Loaded,
  type Operation,
  type Outcome,
  operationJson,
  type Range,
  type Reverted,
  rawEntry,
  resultOf,
  type State,
  stateMember,
  stateText,
  type Tag,
  tagOf,
  type Value,
  type Version,
  versionOf,
  type Write,
} from './model.ts';
import { Transaction } from './transaction.ts';
import { Transport } from './transport.ts';
import { Watch } from './watch.ts';
import { type Handler, type WorkOptions, work } from './worker.ts';

const KEY = '/v1/kv/{key}';
const PAGE_ENTRIES = 1000;

export interface ClientOptions {
  /**
   * The address of the server, or the addresses of several nodes. The default is the variable
   * `VARVE_URL`, in which commas separate them, or `http://localhost:8080`.
   */
  url?: string | readonly string[];
  /** A token, or a function that is asked for each request. The default is `VARVE_TOKEN`. */
  token?: string | (() => string | Promise<string>);
  /** Replaces the global `fetch`, for example to present a client certificate. All calls then use it, which is slower. */
  fetch?: typeof fetch;
  /** How long one attempt may take. The default is 10 s. */
  timeoutMs?: number;
  /** How long the client keeps trying while no node serves a call. The default is 30 s. */
  retryForMs?: number;
  /** Receives the failures of background work. The default is `console.warn`. */
  warn?: (message: string, error?: unknown) => void;
}

export interface CallOptions {
  /** Ends the call with the signal's reason. An aborted write may have been applied. */
  signal?: AbortSignal;
}

export interface ReadOptions extends CallOptions {
  /** Reads a past state. */
  at?: State;
}

export interface ScanOptions extends Range, ReadOptions {
  reverse?: boolean;
  /** The most entries to yield. */
  limit?: number;
}

export interface WatchOptions extends Range, CallOptions {
  /** A revision, or a `Commit.position`. By default, the watch begins now. */
  after?: number | string;
  /** Without `after`, the watch first yields all entries as one commit. */
  snapshot?: boolean;
}

export interface TagOptions extends ReadOptions, WriteOptions {
  /** Whether the tag may already name another state. */
  move?: boolean;
}

export interface WriteOptions extends CallOptions {
  /** One line that is recorded with the commit. */
  message?: string;
}

export interface PutOptions extends WriteOptions {
  /** Without this option, the key does not expire. */
  ttlMs?: number;
}

export interface CommitOptions extends WriteOptions {
  when?: readonly Condition[];
  /** The operations that run if a condition is false. */
  otherwise?: readonly Operation[];
}

/**
 * A client for a Varve server or cluster. Create one client, and share it. The client retries failed
 * requests, and the server applies each write only once. A failed call throws a `VarveError`.
 */
export class Client implements Disposable {
  readonly #transport: Transport;

  constructor(options: ClientOptions = {}) {
    checkOptions(options, 'url', 'token', 'fetch', 'timeoutMs', 'retryForMs', 'warn');
    if (options.timeoutMs === 0) throw new RangeError('timeoutMs must be positive, or Infinity.');
    const variables = process.env;
    const url = options.url ?? (variables.VARVE_URL || 'http://localhost:8080');
    const urls = (typeof url === 'string' ? url.split(',') : url).map((each) => each.trim());
    if (
      urls.length === 0 ||
      !urls.every((each) => /^https?:\/\/[^@?#]+$/.test(each) && URL.canParse(each))
    ) {
      throw new TypeError('Each URL needs a scheme and a host, such as http://localhost:8080.');
    }
    const token = options.token ?? variables.VARVE_TOKEN;
    this.#transport = new Transport({
      urls: urls.map((each) => each.replace(/\/+$/, '')),
      token: typeof token !== 'string' ? token : token ? () => token : undefined,
      fetch: options.fetch,
      timeoutMs: options.timeoutMs ?? 10_000,
      retryForMs: options.retryForMs ?? 30_000,
      // A failure of the application's function must not end the background work that reports to it.
      warn: (...words) => void Promise.try(options.warn ?? console.warn, ...words).catch(() => {}),
    });
  }

  /** Ends all calls, watches and workers. Locks and jobs that are still held are lost. */
  close(): void {
    this.#transport.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Returns the entry of a key, if the key exists. */
  async get(key: Key, options: ReadOptions = {}): Promise<Entry | undefined> {
    checkOptions(options, 'at', 'signal');
    const [subject, { at, signal }] = [checkedKey(key), options];
    const query = at === undefined ? undefined : queryOf(stateMember(at));
    try {
      const request = { method: 'GET', route: KEY, subject, query, headers: {}, signal };
      const { headers, body } = await this.#transport.send(request);
      return rawEntry(subject, headers, body);
    } catch (error) {
      if (error instanceof VarveError && error.code === 'KEY_NOT_FOUND') return undefined;
      throw error;
    }
  }

  /** Writes a key, and returns the revision. */
  async put(key: Key, value: Value, options: PutOptions = {}): Promise<number> {
    checkOptions(options, 'ttlMs', 'message', 'signal');
    const [content, contentType] = encode(value);
    const body = typeof content === 'string' ? content : new Uint8Array(content); // for retries
    const headers: Request['headers'] = { 'Content-Type': contentType };
    if (options.ttlMs !== undefined) headers['Varve-Expires'] = duration(options.ttlMs);
    const request = { method: 'PUT', route: KEY, subject: checkedKey(key), headers, body };
    return (await this.#write(request, options)).revision;
  }

  /** Writes a new key with a prefix, and returns it. Such keys sort by their commits. */
  async append(prefix: Key, value: Value, options: PutOptions = {}): Promise<Key> {
    checkOptions(options, 'ttlMs', 'message', 'signal');
    const { ttlMs, ...rest } = options;
    return (await this.commit([{ append: prefix, value, ttlMs }], rest)).results[0] as Key;
  }

  /** Deletes a key, and returns whether the key existed. */
  async delete(key: Key, options: WriteOptions = {}): Promise<boolean> {
    checkOptions(options, 'message', 'signal');
    const request = { method: 'DELETE', route: KEY, subject: checkedKey(key), headers: {} };
    return (await this.#write(request, options)).deleted;
  }

  /**
   * Deletes a range of any size, and returns the revision. To prevent accidents, the range needs a
   * bound, and no bound may be empty.
   */
  async deleteRange(range: Range, options: WriteOptions = {}): Promise<number> {
    checkOptions(options, 'message', 'signal');
    return (await this.commit([{ deleteRange: range }], options)).revision;
  }

  /**
   * Applies any number of writes in their order, in commits of up to 1 MB. A load is not atomic. If
   * it fails after its first commit, it throws a `BulkLoadError`.
   */
  async bulkLoad(
    writes: Iterable<Write> | AsyncIterable<Write>,
    options: WriteOptions = {},
  ): Promise<Loaded> {
    checkOptions(options, 'message', 'signal');
    Transaction.requireNone(this.#transport);
    return load(this.#transport, writes, options);
  }

  /** Yields the entries of a range in the order of their keys, all from one state. */
  async *scan(options: ScanOptions = {}): AsyncGenerator<Entry> {
    checkOptions(options, ...RANGE, 'reverse', 'limit', 'at', 'signal');
    let left = options.limit ?? Infinity;
    const bounds = new Bounds(options);
    if (bounds.isEmpty || left === 0) return;
    const order = { reverse: options.reverse, limit: Math.min(left, PAGE_ENTRIES) };
    const query = { ...bounds.query(), ...stateMember(options.at), ...order };
    for await (const page of this.#pages('/v1/entries', query, options.signal)) {
      for (const member of page.entries) {
        yield new Entry(member);
        if (--left === 0) return;
      }
    }
  }

  /** Returns the number of keys in a range. */
  async count(options: Range & ReadOptions = {}): Promise<number> {
    checkOptions(options, ...RANGE, 'at', 'signal');
    const bounds = new Bounds(options);
    const request = get(
      '/v1/count',
      { ...bounds.query(), ...stateMember(options.at) },
      options.signal,
    );
    return bounds.isEmpty ? 0 : (await this.#transport.send(request)).json().keys;
  }

  /** Runs `operations` atomically, if all conditions in `when` are true. */
  async commit(operations: readonly Operation[], options: CommitOptions = {}): Promise<Outcome> {
    checkOptions(options, 'when', 'otherwise', 'message', 'signal');
    const body = {
      compare: options.when?.map(conditionJson),
      success: operations.map(operationJson),
      failure: options.otherwise?.map(operationJson),
    };
    const { succeeded, revision, results } = await this.#write(post('/v1/txn', body), options);
    return { succeeded, revision, results: results.map(resultOf) };
  }

  /**
   * Runs `work` in a transaction, commits its writes once, and returns its result. After a conflict
   * or a failover, `work` runs again, so its other effects must be safe to repeat. A write through
   * this client inside `work` throws. `timeoutMs` limits one run from its first read on; the
   * server's default is 10 s.
   */
  async transact<T>(
    work: (transaction: Transaction) => T | Promise<T>,
    options: WriteOptions & { timeoutMs?: number } = {},
  ): Promise<T> {
    checkFunction(work, 'work');
    checkOptions(options, 'timeoutMs', 'message', 'signal');
    if (options.timeoutMs === Infinity)
      throw new RangeError('A transaction needs a finite timeout.');
    Transaction.requireNone(this.#transport);
    return Transaction.run(this.#transport, work, options);
  }

  /** Yields the retained versions of a key, newest first. */
  async *history(key: Key, options: CallOptions = {}): AsyncGenerator<Version> {
    checkOptions(options, 'signal');
    for (let before: number | undefined; ;) {
      const query = { encoding: 'base64url', key: toUrl(checkedKey(key)), before };
      const json = (await this.#transport.send(get('/v1/history', query, options.signal))).json();
      for (const member of json.versions) yield versionOf(member, json.key);
      if (!json.more) return;
      before = json.versions.at(-1).revision;
    }
  }

  /** Yields the keys that differ between two states. By default, `until` is the present. */
  async *diff(
    options: Range & CallOptions & { since: State; until?: State },
  ): AsyncGenerator<Difference> {
    checkOptions(options, ...RANGE, 'since', 'until', 'signal');
    checkValue('since', options.since);
    const from = stateText(options.since);
    const to = options.until === undefined ? undefined : stateText(options.until);
    const query = { ...new Bounds(options).query(), from, to, values: true };
    for await (const page of this.#pages('/v1/diff', query, options.signal)) {
      yield* page.differences.map(differenceOf);
    }
  }

  /** Returns the keys of a prefix to a past state, in one new commit. */
  async revert(prefix: Key, to: State, options: WriteOptions = {}): Promise<Reverted> {
    checkValue('prefix', prefix);
    checkValue('at', to);
    return this.#revert({ prefix: toMember(prefix), ...stateMember(to, 'tag') }, options);
  }

  /** Undoes one commit. Throws a `ConflictError` if one of its keys has changed since. */
  async undo(revision: number, options: WriteOptions = {}): Promise<Reverted> {
    return this.#revert({ commit: revision }, options);
  }

  /**
   * Names the newest or a past state of a prefix, and keeps it until the tag is deleted. Throws a
   * `ConflictError` if the tag names another state, unless it may `move`.
   */
  async tag(name: string, prefix: Key = '', options: TagOptions = {}): Promise<Tag> {
    checkValue('prefix', prefix);
    checkOptions(options, 'at', 'move', 'message', 'signal');
    const { at, move, message, signal } = options;
    const body = { name, prefix: toMember(prefix), move, ...stateMember(at, 'tag') };
    Transaction.requireNone(this.#transport);
    const request = withMessage(post('/v1/tags', body, { signal }), message);
    return tagOf((await this.#transport.sendOnce(request)).json());
  }

  /** Returns the tags that cover a key with a prefix, the newest state first. */
  async tags(prefix: Key = '', options: CallOptions = {}): Promise<Tag[]> {
    checkValue('prefix', prefix);
    checkOptions(options, 'signal');
    const request = get('/v1/tags', new Bounds({ prefix }).query(), options.signal);
    return (await this.#transport.send(request)).json().tags.map(tagOf);
  }

  /** Deletes a tag of exactly this prefix, and returns whether the tag existed. */
  async deleteTag(name: string, prefix: Key = '', options: CallOptions = {}): Promise<boolean> {
    checkValue('prefix', prefix);
    checkOptions(options, 'signal');
    Transaction.requireNone(this.#transport);
    const query = { name, encoding: 'base64url', prefix: toUrl(prefix) };
    try {
      await this.#transport.sendOnce({
        ...get('/v1/tags', query, options.signal),
        method: 'DELETE',
      });
      return true;
    } catch (error) {
      if (error instanceof VarveError && error.code === 'TAG_NOT_FOUND') return false;
      throw error;
    }
  }

  /** Opens a watch of the commits after a revision, after a `Commit.position`, or from now on. */
  async watch(options: WatchOptions = {}): Promise<Watch> {
    checkOptions(options, ...RANGE, 'after', 'snapshot', 'signal');
    return Watch.open(this.#transport, new Bounds(options), options);
  }

  /**
   * Loads live configuration, which calls `parse` after each change of the prefix. If `parse`
   * throws, the last good configuration stays, and the writer is told; at the start, this method
   * throws. A prefix without keys is rejected unless it is `optional`.
   */
  async configuration<T>(
    prefix: string,
    parse: Parser<T>,
    options: { optional?: boolean } = {},
  ): Promise<Configuration<T>> {
    checkValue('prefix', prefix);
    checkFunction(parse, 'parse');
    checkOptions(options, 'optional');
    return Configuration.open(this.#transport, prefix, parse, options.optional);
  }

  /**
   * Acquires a lock, which is not reentrant. Throws a `DOMException` with the name `TimeoutError`
   * if the lock is not free within `timeoutMs`.
   */
  async lock(name: string, options: LockOptions = {}): Promise<Lock> {
    checkValue('lock', name);
    checkOptions(options, 'timeoutMs', 'leaseMs', 'signal');
    return Lock.acquire(this.#transport, name, options);
  }

  /** Adds a job that is ready after `delayMs`, and returns the id of the job. */
  async enqueue(
    queue: string,
    value: Value,
    options: CallOptions & { delayMs?: number } = {},
  ): Promise<string> {
    checkOptions(options, 'delayMs', 'message', 'signal');
    const { delayMs, ...rest } = options;
    return String((await this.commit([{ enqueue: queue, value, delayMs }], rest)).results[0]);
  }

  /**
   * Calls `handler` for each job of a queue, as `transact` calls its work, until `signal` is aborted.
   * If `handler` throws, the job returns after a growing delay. After `maxAttempts`, or after a
   * `RejectedError`, the job is a dead letter.
   */
  work(queue: string, handler: Handler, options: WorkOptions = {}): Promise<void> {
    return work(this.#transport, queue, handler, options);
  }

  #write(request: Request, { message, signal }: WriteOptions): Promise<Json> {
    Transaction.requireNone(this.#transport);
    request.signal = signal;
    return this.#transport.write(withMessage(request, message));
  }

  async #revert(body: Json, options: WriteOptions): Promise<Reverted> {
    checkOptions(options, 'message', 'signal');
    const done = await this.#write(post('/v1/revert', body), options);
    return {
      revision: done.revision,
      added: done.added,
      changed: done.changed,
      removed: done.removed,
    };
  }

  async *#pages(path: string, first: Json, signal?: AbortSignal): AsyncGenerator<Json> {
    for (let query = first; query;) {
      const json = (await this.#transport.send(get(path, query, signal))).json();
      yield json;
      query = json.nextPageToken && { pageToken: json.nextPageToken };
    }
  }
}
