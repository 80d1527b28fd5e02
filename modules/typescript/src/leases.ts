// Waits for locks and jobs, and renews their leases. See Varve's "Locks and queues".

import { hostname } from 'node:os';
import { LeaseLostError, UnavailableError } from './errors.ts';
import { duration, type Json } from './json.ts';
import { post } from './messages.ts';
import { type Fence, fenceJson } from './model.ts';
import { Backoff, sleep } from './timers.ts';
import { Transaction } from './transaction.ts';
import { isRefusal, type Transport } from './transport.ts';

const POLL_MS = 10_000;
const HAND_BACK_MS = 5000;

/** The holder gives a lease up before the server does, because their clocks may run apart. */
const TRUSTED_PART = 0.9;

export interface LockOptions {
  /** How long to wait for the lock. By default, the wait has no limit. */
  timeoutMs?: number;
  /** The time for which a crashed holder keeps others waiting. The default is 15 s. */
  leaseMs?: number;
  /** Ends the wait. It has no effect on a lock that is already held. */
  signal?: AbortSignal;
}

/** @internal */
export const LEASE_MS = 15_000;

/** @internal Returns the name under which others see this process. */
export function processName(): string {
  return `${hostname().slice(0, 64)} pid ${process.pid}`;
}

/** @internal Gives a lock or a job to others, and never throws. Otherwise its lease expires. */
export async function handBack(transport: Transport, path: string, body: Json): Promise<void> {
  for (const backoff = new Backoff(HAND_BACK_MS); ;) {
    try {
      await transport.fence();
      const timeoutMs = Math.min(transport.settings.timeoutMs, 3000);
      await transport.attempt(post(path, body, { timeoutMs }));
      return;
    } catch (error) {
      if (error instanceof UnavailableError && (await backoff.pause(error))) continue;
      if (!(error instanceof LeaseLostError) && !transport.untilClosed().aborted) {
        transport.settings.warn(`Cannot send ${path}, so the lease has to expire.`, error);
      }
      return;
    }
  }
}

/**
 * @internal Waits for a lock or a job, also through outages. Returns the grant and the start of its
 * lease. All requests have one id, so they keep their place in line.
 */
export async function awaitGrant(
  transport: Transport,
  path: '/v1/locks/acquire' | '/v1/queues/claim',
  fields: Json,
  { timeoutMs = Infinity, leaseMs, signal }: LockOptions & { leaseMs: number },
): Promise<[Json, number]> {
  const identity = { lock: fields.lock, queue: fields.queue, requestId: crypto.randomUUID() };
  const deadline = performance.now() + timeoutMs;
  let [backoff, wasRefused] = [new Backoff(), false];
  try {
    for (;;) {
      const sent = performance.now();
      const waitMs = Math.min(Math.max(deadline - sent, 0), POLL_MS);
      const body = { ...fields, ...identity, lease: duration(leaseMs), maxWait: duration(waitMs) };
      const more = { timeoutMs: waitMs + transport.settings.timeoutMs, signal };
      try {
        const json = (await transport.attempt(post(path, body, more))).json();
        [backoff, wasRefused] = [new Backoff(), false];
        if (json.acquired || json.jobs?.length) {
          const start = sent + json.waitedMs;
          if (performance.now() - start < leaseMs / 2) return [json, start];
        } else if (performance.now() >= deadline) {
          const detail = `Lock ${fields.lock} was not free within ${timeoutMs} ms.`;
          throw new DOMException(detail, 'TimeoutError');
        }
      } catch (error) {
        const mayPass = isRefusal(error) ? !wasRefused : error instanceof UnavailableError;
        if (!mayPass || performance.now() >= deadline) throw error;
        wasRefused = isRefusal(error);
        await backoff.pause(error, transport.untilClosed(signal));
      }
    }
  } catch (error) {
    await handBack(transport, path.replace(/\w+$/, 'release'), identity);
    throw error;
  }
}

/** @internal Renews a lease in the background, until the lease is ended or lost. */
export class Lease {
  readonly #lost = new AbortController();
  readonly #ended = new AbortController();
  readonly #leaseMs: number;
  readonly #code: string;
  #start: number;

  constructor(transport: Transport, path: string, identity: Json, leaseMs: number, start: number) {
    this.#leaseMs = leaseMs;
    this.#start = start;
    this.#code = 'lock' in identity ? 'LOCK_LOST' : 'JOB_LOST';
    void this.#renew(transport, path, identity);
  }

  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  get isHeld(): boolean {
    if (this.#leftMs() <= 0) this.#lose();
    return !this.#lost.signal.aborted && !this.#ended.signal.aborted;
  }

  end(): void {
    this.#ended.abort();
  }

  #leftMs(): number {
    return this.#start + TRUSTED_PART * this.#leaseMs - performance.now();
  }

  #lose(): void {
    if (this.#ended.signal.aborted) return;
    this.#lost.abort(new LeaseLostError({ code: this.#code, detail: 'The lease has ended.' }));
  }

  async #renew(transport: Transport, path: string, identity: Json): Promise<void> {
    const signal = transport.untilClosed(this.#ended.signal);
    for (let due = this.#start + this.#leaseMs / 3; ;) {
      await sleep(Math.min(due - performance.now(), this.#leftMs()), signal);
      if (signal.aborted || !this.isHeld) return this.#lose();
      const sent = performance.now();
      const timeoutMs = Math.min(transport.settings.timeoutMs, this.#leaseMs / 6, this.#leftMs());
      try {
        await transport.attempt(post(path, identity, { timeoutMs }));
        if (this.isHeld) [this.#start, due] = [sent, sent + this.#leaseMs / 3];
      } catch (error) {
        if (error instanceof LeaseLostError) return this.#lose();
        due = performance.now() + Math.min(this.#leaseMs / 30, 500);
      }
    }
  }
}

/**
 * A lock that this client has acquired. A process can pause for longer than its lease right after
 * it has checked `isHeld`. So guard writes to Varve with `fence`, and send `token` to other systems.
 */
export class Lock implements AsyncDisposable {
  /** A number that is higher than the token of every earlier holder. */
  readonly token: bigint;
  readonly fence: Fence;
  readonly #transport: Transport;
  readonly #lease: Lease;

  private constructor(transport: Transport, fence: Fence, lease: Lease) {
    this.token = fence.token;
    this.fence = fence;
    this.#transport = transport;
    this.#lease = lease;
  }

  /** @internal */
  static async acquire(transport: Transport, name: string, options: LockOptions): Promise<Lock> {
    const fields = { lock: name, owner: processName() };
    Transaction.requireReleased(name);
    const leaseMs = options.leaseMs ?? LEASE_MS;
    const wait = { ...options, leaseMs };
    const [grant, start] = await awaitGrant(transport, '/v1/locks/acquire', fields, wait);
    const fence = { lock: name, token: BigInt(grant.token) };
    return new Lock(
      transport,
      fence,
      new Lease(transport, '/v1/locks/renew', fenceJson(fence), leaseMs, start),
    );
  }

  /** Is aborted with a `LeaseLostError` if the lock is lost before it is released. */
  get signal(): AbortSignal {
    return this.#lease.signal;
  }

  /** Whether the lock is neither released nor lost. */
  get isHeld(): boolean {
    return this.#lease.isHeld;
  }

  /** Releases the lock, and returns whether it was still held. Never throws. */
  async release(): Promise<boolean> {
    const wasHeld = this.isHeld;
    const release = () => {
      this.#lease.end();
      return handBack(this.#transport, '/v1/locks/release', fenceJson(this.fence));
    };
    if (!Transaction.releaseAfterCommit(this.fence, release)) await release();
    return wasHeld;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.release();
  }
}
