import { errorOf, UnavailableError, unavailable } from './errors.ts';
import { duration, type Json, parse } from './json.ts';
import { get, type Reply } from './messages.ts';
import { type Bounds, type Commit, commitOf, snapshotOf } from './model.ts';
import { Backoff } from './timers.ts';
import type { Transport } from './transport.ts';

const PROGRESS_MS = 2000;

/**
 * The commits that change a range of keys: in order, without gaps and without repeats. A watch
 * waits through outages. It ends with its loop, with `close`, or with its signal. Iterating throws
 * a `HistoryGoneError` if the server no longer has the next commit.
 */
export class Watch implements AsyncIterable<Commit>, Disposable {
  readonly #transport: Transport;
  readonly #bounds: Bounds;
  readonly #closing = new AbortController();
  readonly #signal: AbortSignal;
  readonly #commits = this.#follow();
  #position: number | string | undefined;
  #store = '';
  #hasSnapshot = false;
  #hasEnded = false;
  #reply?: Reply;

  private constructor(transport: Transport, bounds: Bounds, signal?: AbortSignal) {
    this.#transport = transport;
    this.#bounds = bounds;
    this.#signal = AbortSignal.any([this.#closing.signal, transport.untilClosed(signal)]);
    this.#signal.addEventListener('abort', () => this.#disconnect());
  }

  /** @internal */
  static async open(
    transport: Transport,
    bounds: Bounds,
    {
      after,
      snapshot = false,
      signal,
    }: { after?: number | string; snapshot?: boolean; signal?: AbortSignal },
  ): Promise<Watch> {
    const watch = new Watch(transport, bounds, signal);
    [watch.#position, watch.#hasSnapshot] = [after, snapshot];
    try {
      await watch.#connect();
      return watch;
    } catch (error) {
      watch.close();
      throw error;
    }
  }

  [Symbol.asyncIterator](): AsyncIterator<Commit> {
    if (this.#hasEnded) throw new Error('The watch has ended with its loop. Open a new one.');
    return this.#commits;
  }

  close(): void {
    this.#closing.abort();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async #connect(): Promise<void> {
    const progress = duration(PROGRESS_MS);
    const snapshot = this.#hasSnapshot && this.#position === undefined ? true : undefined;
    const query = { ...this.#bounds.query(), after: this.#position, snapshot, progress };
    const request = { ...get('/v1/watch', query, this.#signal), isStream: true };
    this.#reply = await this.#transport.send(request);
    const { headers } = this.#reply;
    this.#store = headers['varve-store-id'] ?? '';
    if (!snapshot) this.#position ??= `${this.#store}-${headers['varve-durable-revision']}`;
    if (this.#signal.aborted) this.#disconnect();
  }

  #disconnect(): void {
    this.#reply?.stream?.reader.cancel().catch(() => {}); // a broken stream is closed already
    this.#reply = undefined;
  }

  async *#follow(): AsyncGenerator<Commit> {
    try {
      for (let backoff = new Backoff(); !this.#signal.aborted;) {
        try {
          if (!this.#reply) await this.#connect();
          const parts: Json[] = [];
          for await (const event of this.#events()) {
            if (event.changes || event.entry) parts.push(event.entry ?? event);
            if ('snapshotEnd' in event) {
              this.#position = `${this.#store}-${event.snapshotEnd}`;
              yield snapshotOf(this.#bounds, parts.splice(0), event.snapshotEnd, this.#position);
            } else if (
              ('progress' in event && this.#position !== undefined) ||
              (event.changes && (event.last || !event.part))
            ) {
              this.#position = `${this.#store}-${event.progress ?? event.revision}`;
              backoff = new Backoff();
              if (event.changes) yield commitOf(parts.splice(0), this.#position);
            }
          }
        } catch (error) {
          this.#disconnect();
          if (this.#signal.aborted) return;
          if (!(error instanceof UnavailableError)) throw error;
          await backoff.pause(error, this.#signal);
        }
      }
    } finally {
      this.#hasEnded = true;
      this.close();
    }
  }

  async #read(): Promise<Uint8Array | undefined> {
    if (!this.#reply) return undefined;
    using _timer = setTimeout(() => this.#disconnect(), 3 * PROGRESS_MS);
    using _wait = this.#transport.waiting(this.#reply, () => this.#disconnect());
    return (await this.#reply.stream?.reader.read().catch(() => undefined))?.value;
  }

  /** Yields the lines of the stream, and throws at its end. */
  async *#events(): AsyncGenerator<Json> {
    const decoder = new TextDecoder();
    for (let rest = ''; ;) {
      const chunk = await this.#read();
      if (!chunk) {
        if (!this.#signal.aborted) this.#transport.avoid();
        throw unavailable('NO_RESPONSE', 'The watch has ended.');
      }
      const lines = decoder.decode(chunk, { stream: true }).split('\n');
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? '';
      for (const event of lines.filter(Boolean).map((line) => parse(line))) {
        this.#signal.throwIfAborted();
        if (event.problem) throw errorOf(event.problem);
        yield event;
      }
    }
  }
}
