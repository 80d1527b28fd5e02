// Live configuration that reports back. See "Reports" in Varve's HTTP API.

import { finished } from './checks.ts';
import { HistoryGoneError, RejectedError } from './errors.ts';
import { type Json, typeName } from './json.ts';
import { processName } from './leases.ts';
import { get, post } from './messages.ts';
import { Bounds, Entry } from './model.ts';
import { Backoff, sleep } from './timers.ts';
import type { Transport } from './transport.ts';
import { Watch } from './watch.ts';

const REPORT_MS = 5000;
const MAX_REASON_CHARS = 256;

/** Turns all entries of a prefix, by their keys without the prefix, into a configuration. */
export type Parser<T> = (entries: ReadonlyMap<string, Entry>) => T | Promise<T>;

/** Follows the keys of a prefix until it is closed, and reports each verdict to the writers. */
export class Configuration<T> implements AsyncDisposable {
  readonly #transport: Transport;
  readonly #prefix: string;
  readonly #parse: Parser<T>;
  readonly #instance = `${processName()}/${crypto.randomUUID().slice(0, 8)}`.replace(' pid ', ':');
  readonly #closing = new AbortController();
  readonly #signal: AbortSignal;
  #current!: T;
  #status: Json;
  #position = '';
  /** An older report must not arrive after a newer report. */
  #lastReport: Promise<unknown> = Promise.resolve();

  private constructor(transport: Transport, prefix: string, parse: Parser<T>) {
    this.#transport = transport;
    this.#prefix = prefix;
    this.#parse = parse;
    this.#signal = transport.untilClosed(this.#closing.signal);
  }

  /** @internal */
  static async open<T>(transport: Transport, prefix: string, parse: Parser<T>, optional = false) {
    const configuration = new Configuration(transport, prefix, (entries) => {
      if (entries.size === 0 && !optional) throw new RejectedError('The prefix has no keys.');
      return parse(entries);
    });
    await configuration.#load();
    void configuration.#follow();
    void configuration.#keepReporting();
    return configuration;
  }

  /** The newest configuration that was accepted. Throws if the client was closed before this object. */
  get current(): T {
    if (this.#signal.aborted && !this.#closing.signal.aborted) {
      throw new Error('The configuration is no longer followed, because its client is closed.');
    }
    return this.#current;
  }

  /** Stops following, and tells the writers not to wait for this instance. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#report();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #read(): Promise<[Map<string, Entry>, number]> {
    const entries = new Map<string, Entry>();
    for (let query = new Bounds({ prefix: this.#prefix }).query(); ;) {
      const reply = await this.#transport.send(get('/v1/entries', query, this.#signal));
      const json = reply.json();
      for (const member of json.entries) {
        if (typeof member.key === 'string') {
          entries.set(member.key.slice(this.#prefix.length), new Entry(member));
        }
      }
      if (!json.nextPageToken) {
        this.#position = `${reply.headers['varve-store-id']}-${json.revision}`;
        return [entries, json.revision];
      }
      query = { pageToken: json.nextPageToken };
    }
  }

  async #load(): Promise<void> {
    const [entries, revision] = await this.#read();
    try {
      this.#current = finished(await this.#parse(entries));
      this.#status = { state: 'APPLIED', revision, appliedRevision: revision };
    } catch (error) {
      const reason = reasonOf(error);
      this.#transport.settings.warn(
        `Revision ${revision} of ${this.#prefix} is rejected. ${reason}`,
      );
      this.#status = { ...this.#status, state: 'REJECTED', revision, reason };
      if (!('appliedRevision' in this.#status)) throw error;
    } finally {
      await this.#report();
    }
  }

  async #follow(): Promise<void> {
    for (let backoff = new Backoff(); !this.#signal.aborted;) {
      try {
        await this.#awaitChange();
        await this.#load();
        backoff = new Backoff();
      } catch (error) {
        if (this.#signal.aborted) return;
        this.#transport.settings.warn(`Cannot follow ${this.#prefix}; trying again.`, error);
        await backoff.pause(error, this.#signal);
      }
    }
  }

  async #awaitChange(): Promise<void> {
    const bounds = new Bounds({ prefix: this.#prefix });
    try {
      const commits = await Watch.open(this.#transport, bounds, {
        after: this.#position,
        signal: this.#signal,
      });
      for await (const _ of commits) return;
    } catch (error) {
      if (!(error instanceof HistoryGoneError)) throw error; // otherwise the keys are read anew
    }
  }

  async #keepReporting(): Promise<void> {
    for (;;) {
      await sleep(REPORT_MS, this.#signal);
      if (this.#signal.aborted) return;
      await this.#report();
    }
  }

  #report(): Promise<unknown> {
    const send = () => {
      const body = { ...this.#status, instance: this.#instance, prefixes: [this.#prefix] };
      if (this.#closing.signal.aborted) body.state = 'STOPPED';
      return this.#transport.attempt(post('/v1/reports', body, { timeoutMs: REPORT_MS }));
    };
    this.#lastReport = this.#lastReport.then(send).catch((error) => {
      this.#transport.settings.warn(`Cannot report the configuration of ${this.#prefix}.`, error);
    });
    return this.#lastReport;
  }
}

/** The message of any error but a `RejectedError` may quote a value. */
function reasonOf(error: unknown): string {
  if (!(error instanceof RejectedError && error.message)) {
    return `Parsing has failed with ${typeName(error)}.`;
  }
  return String(error.message)
    .slice(0, MAX_REASON_CHARS)
    .replace(/[\p{Cc}\p{Cf}\p{Cs}]/gu, ' ');
}
