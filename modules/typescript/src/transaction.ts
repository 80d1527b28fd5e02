import { AsyncLocalStorage } from 'node:async_hooks';
import { checkOptions, finished, RANGE } from './checks.ts';
import { ConflictError, UnavailableError, VarveError } from './errors.ts';
import { duration, type Json, toBytes, toUrl } from './json.ts';
import { post, type Request, withMessage } from './messages.ts';
import {
  Bounds,
  conditionJson,
  Entry,
  type Fence,
  type Key,
  keyOf,
  operationJson,
  type Range,
  type Value,
} from './model.ts';
import { Backoff } from './timers.ts';
import type { Transport } from './transport.ts';

const CONFLICT_MS = 60_000;
const PAGE_ENTRIES = 1000;
/** Where an appended key sorts until its commit. */
const PENDING_REVISION = toBytes('9999999999999999-');
const ENDED = /^(TRANSACTION_(EXPIRED|FINISHED|NOT_FOUND)|WRONG_STEP)$/;

const current = new AsyncLocalStorage<Transaction[]>();

/** @internal */
export interface TransactOptions {
  timeoutMs?: number;
  message?: string;
  signal?: AbortSignal;
}

/**
 * A serializable transaction. Its reads see one state of the store, and its own writes. Writes are
 * buffered, and are sent with the next read or with the commit. After a request has failed, the
 * transaction cannot commit, even if the application catches the error.
 */
export class Transaction {
  readonly #transport: Transport;
  readonly #options: TransactOptions;
  readonly #turn: Key | undefined;
  #id = '';
  #steps = 0;
  #buffer: Json[] = [];
  readonly #unnamed: Uint8Array[] = [];
  readonly #fences: Fence[] = [];
  readonly #releases = new Map<string, () => Promise<void>>();
  #runningReads = 0;
  #hasWrites = false;
  #isOpen = true;
  #failure: unknown;
  /** The server takes the requests of a transaction one at a time. */
  #lastRequest: Promise<unknown> = Promise.resolve();

  private constructor(transport: Transport, options: TransactOptions, turn: Key | undefined) {
    this.#transport = transport;
    this.#options = options;
    this.#turn = turn;
  }

  /** Returns the entry of a key, if the key exists. */
  async get(key: Key): Promise<Entry | undefined> {
    const { entry } = (await this.#read(operationJson({ get: key }))).get;
    return entry ? new Entry(entry) : undefined;
  }

  /** Yields entries as `Client.scan` does. Throws if it would miss an appended key. */
  async *scan(options: Range & { reverse?: boolean; limit?: number } = {}): AsyncGenerator<Entry> {
    checkOptions(options, ...RANGE, 'reverse', 'limit');
    const { reverse } = options;
    if (this.#unnamed.some((key) => new Bounds(options).contains(key))) {
      throw new Error('An appended key has no name before the commit. Scan first.');
    }
    for (
      let [bounds, left] = [new Bounds(options), options.limit ?? Infinity];
      left > 0 && !bounds.isEmpty;
    ) {
      const limit = Math.min(left, PAGE_ENTRIES);
      const { scan } = await this.#read({ scan: { ...bounds.json(), limit, reverse } });
      for (const member of scan.entries) yield new Entry(member);
      if (!scan.more) return;
      left -= scan.entries.length;
      bounds = bounds.after(keyOf(scan.entries.at(-1).key), reverse);
    }
  }

  /** Returns the number of keys in a range. */
  async count(range: Range = {}): Promise<number> {
    checkOptions(range, ...RANGE);
    const bounds = new Bounds(range);
    return bounds.isEmpty ? 0 : (await this.#read({ count: bounds.json() })).count.keys;
  }

  /** Writes a key. Without `ttlMs`, the key does not expire. */
  put(key: Key, value: Value, options: { ttlMs?: number } = {}): void {
    checkOptions(options, 'ttlMs');
    this.write(operationJson({ put: key, value, ttlMs: options.ttlMs }));
  }

  /** Writes a new key with a prefix. The key has no name before the commit. */
  append(prefix: Key, value: Value, options: { ttlMs?: number } = {}): void {
    checkOptions(options, 'ttlMs');
    this.write(operationJson({ append: prefix, value, ttlMs: options.ttlMs }));
    this.#unnamed.push(Buffer.concat([toBytes(prefix), PENDING_REVISION]));
  }

  /** Deletes a range. To prevent accidents, it needs a bound, and no bound may be empty. */
  deleteRange(range: Range): void {
    this.write(operationJson({ deleteRange: range }));
  }

  /** Deletes a key, if the key exists. */
  delete(key: Key): void {
    this.write(operationJson({ delete: key }));
  }

  /** Adds to a 64-bit counter, which is 0 while its key is absent. */
  add(key: Key, delta: number | bigint = 1): void {
    this.write(operationJson({ add: key, delta }));
  }

  /** Adds to a counter at the commit, which conflicts only if the transaction reads it. */
  increment(key: Key, delta: number | bigint = 1): void {
    this.write(operationJson({ increment: key, delta }));
  }

  /** Adds a job to a queue, if the transaction commits. */
  enqueue(queue: string, value: Value, options: { delayMs?: number } = {}): void {
    checkOptions(options, 'delayMs');
    this.write(operationJson({ enqueue: queue, value, delayMs: options.delayMs }));
  }

  /**
   * Lets the transaction commit only while a lock is held. Pass `Lock.fence`. If the lock is released
   * inside this transaction, that happens after the commit.
   */
  require(fence: Fence): void {
    checkOptions(fence, 'lock', 'token');
    this.write(conditionJson(fence));
    this.#fences.push(fence);
  }

  /** @internal */
  write(operation: Json): void {
    this.#requireOpen();
    this.#buffer.push(operation);
    this.#hasWrites = true;
  }

  #requireOpen(): void {
    if (this.#failure) throw this.#failure;
    if (!this.#isOpen) {
      throw new Error('The transaction has ended. Await all its calls inside its function.');
    }
  }

  async #read(operation: Json): Promise<Json> {
    this.#requireOpen();
    const operations = [...this.#buffer.splice(0), operation];
    const sent = this.#lastRequest.then(() => this.#send(operations));
    this.#lastRequest = sent.catch((error) => {
      this.#failure = error; // the server may or may not have the writes
    });
    this.#runningReads++;
    try {
      return (await sent).results.at(-1);
    } finally {
      this.#runningReads--;
    }
  }

  async #send(operations: Json[]): Promise<Json> {
    if (this.#failure) throw this.#failure;
    const { signal, timeoutMs } = this.#options;
    if (this.#id) {
      const headers = operations.length > 1 ? { 'Varve-Step': String(++this.#steps) } : undefined;
      const request = this.#post('operations', { operations }, { headers, signal });
      return (await this.#transport.attempt(request)).json();
    }
    const body = {
      operations,
      numbered: true,
      timeout: timeoutMs === undefined ? undefined : duration(timeoutMs),
    };
    const headers = this.#turn ? { 'Turn-Key': toUrl(this.#turn), 'Turn-Wait': 'PT2S' } : undefined;
    const request = post('/v1/transactions', body, { headers, signal });
    const json = (await this.#transport.send(request)).json();
    this.#id = json.id;
    return json;
  }

  #post(verb: string, body: Json, more: Partial<Request>): Request {
    return post(`/v1/transactions/{id}/${verb}`, body, { ...more, subject: this.#id });
  }

  async #commit(): Promise<void> {
    this.#requireOpen();
    this.#isOpen = false;
    if (this.#runningReads > 0) {
      throw new Error('A read of the transaction is still running. Await it inside the function.');
    }
    if (!this.#hasWrites) return; // reads of one snapshot are serializable as they are
    const { signal, message } = this.#options;
    const headers = { 'Varve-Step': String(this.#steps + 1) };
    const request = this.#id
      ? this.#post('commit', { operations: this.#buffer }, { headers, signal })
      : post('/v1/txn', { success: this.#buffer }, { signal });
    try {
      await this.#transport.write(withMessage(request, message));
    } catch (error) {
      // With this code, the transaction is committed, but had too many results to store.
      if (!(error instanceof VarveError && error.code === 'RESPONSE_EXPIRED')) {
        this.#failure = error;
        throw error;
      }
    }
    this.#id = '';
  }

  async #end(): Promise<void> {
    this.#isOpen = false;
    await this.#lastRequest;
    if (this.#id && !(this.#failure instanceof ConflictError)) {
      const rollback = this.#post('rollback', {}, { timeoutMs: 2000 });
      await this.#transport.attempt(rollback).catch(() => {}); // it also expires by itself
    }
    for (const release of this.#releases.values()) await release();
  }

  #mayRunAgain(): boolean {
    const failure = this.#failure;
    const hasEnded = failure instanceof VarveError && failure.name === 'VarveError';
    return (
      this.#id !== '' &&
      (failure instanceof UnavailableError || (hasEnded && ENDED.test(failure.code)))
    );
  }

  /** @internal */
  static requireNone(transport: Transport): void {
    if (current.getStore()?.some((outer) => outer.#isOpen && outer.#transport === transport)) {
      throw new Error(
        'This write would commit inside the function of a transaction, and again with each retry of that function. Write through the transaction that the function receives.',
      );
    }
  }

  /** @internal Leaves the release of a lock to the open transaction that requires its fence, if any. */
  static releaseAfterCommit({ lock, token }: Fence, release: () => Promise<void>): boolean {
    const isSame = (fence: Fence) => fence.lock === lock && fence.token === token;
    const holder = current.getStore()?.find((outer) => outer.#isOpen && outer.#fences.some(isSame));
    if (holder) holder.#releases.set(lock, release);
    return holder !== undefined;
  }

  /** @internal */
  static requireReleased(lock: string): void {
    if (current.getStore()?.some((outer) => outer.#isOpen && outer.#releases.has(lock))) {
      throw new Error(`This transaction still holds lock ${lock}, because it requires it.`);
    }
  }

  /** @internal */
  static async run<T>(
    transport: Transport,
    work: (transaction: Transaction) => T | Promise<T>,
    options: TransactOptions,
  ): Promise<T> {
    const giveUpAt = performance.now() + CONFLICT_MS;
    let backoff: Backoff | undefined;
    for (let turn: Key | undefined; ;) {
      options.signal?.throwIfAborted();
      const transaction: Transaction = new Transaction(transport, options, turn);
      const open = [...(current.getStore() ?? []).filter((outer) => outer.#isOpen), transaction];
      try {
        const result = finished(await current.run(open, work, transaction));
        await transaction.#commit();
        await transaction.#end();
        return result;
      } catch (error) {
        await transaction.#end();
        const failure = transaction.#failure;
        if (failure instanceof ConflictError && performance.now() < giveUpAt) {
          const key = (failure.problem.conflicts as Json[])?.find((each) => each.key)?.key;
          turn = key && keyOf(key);
        } else {
          backoff ??= new Backoff(transport.settings.retryForMs);
          if (!transaction.#mayRunAgain() || !(await backoff.pause(failure, options.signal))) {
            throw error;
          }
          transport.settings.warn('The function of a transaction runs again.', failure);
        }
      }
    }
  }
}
