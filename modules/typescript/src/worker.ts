import { checkFunction, checkOptions, describe, finished } from './checks.ts';
import {
  ConflictError,
  RejectedError,
  UnavailableError,
  UnknownOutcomeError,
  VarveError,
} from './errors.ts';
import type { Json } from './json.ts';
import { awaitGrant, handBack, LEASE_MS, Lease } from './leases.ts';
import { get, post } from './messages.ts';
import { Job } from './model.ts';
import { Backoff } from './timers.ts';
import { Transaction } from './transaction.ts';
import type { Transport } from './transport.ts';

const MAX_ERROR_CHARS = 1000;

/** Does the work of a job. The transaction also removes the job, so its writes are applied once. */
export type Handler = (job: Job, transaction: Transaction) => unknown;

export interface WorkOptions {
  /** How many jobs may run at a time. The default is 1. */
  concurrency?: number;
  /** The time for which a crashed worker keeps its job. The default is 15 s. */
  leaseMs?: number;
  /** The number of failures after which a job is a dead letter. The default is 10. */
  maxAttempts?: number;
  /** Stops the worker, which then finishes the jobs that are running. */
  signal?: AbortSignal;
}

/** @internal */
export async function work(
  transport: Transport,
  queue: string,
  handler: Handler,
  options: WorkOptions,
): Promise<void> {
  checkFunction(handler, 'handler');
  checkOptions(options, 'concurrency', 'leaseMs', 'maxAttempts', 'signal');
  const { concurrency = 1, maxAttempts = 10, leaseMs = LEASE_MS, signal } = options;
  // Otherwise a wrong address or token would look like an empty queue.
  await transport.send(post('/v1/queues/release', { queue, requestId: crypto.randomUUID() }));
  const timeoutMs = millis((await transport.send(get('/v1/limits'))).json().transactionMaxTimeout);

  async function deliver(member: Json, start: number): Promise<void> {
    const identity = { queue, receipt: member.receipt };
    const lease = new Lease(transport, '/v1/queues/renew', identity, leaseMs, start);
    const job = new Job(member, lease.signal);
    const run = async (transaction: Transaction) => {
      finished(await handler(job, transaction));
      transaction.write({ acknowledge: identity });
    };
    try {
      await Transaction.run(transport, run, { timeoutMs });
    } catch (error) {
      transport.settings.warn(`Job ${job.id} of ${queue} has failed.`, error);
      const [verb, fields] = verdict(error, maxAttempts);
      await handBack(transport, `/v1/queues/${verb}`, { ...identity, ...fields });
    } finally {
      lease.end();
    }
  }

  async function claimJobs(): Promise<void> {
    const stop = transport.untilClosed(signal);
    for (let backoff = new Backoff(); !stop.aborted;) {
      try {
        const options = { leaseMs, signal: stop };
        const [grant, start] = await awaitGrant(transport, '/v1/queues/claim', { queue }, options);
        await deliver(grant.jobs[0], start);
        backoff = new Backoff();
      } catch (error) {
        if (!stop.aborted) transport.settings.warn(`Cannot claim a job of ${queue}.`, error);
        await backoff.pause(error, stop);
      }
    }
  }

  await Promise.all(Array.from({ length: concurrency }, claimJobs));
}

/** Returns the call that ends a failed delivery. A fault of Varve uses up no attempt. */
function verdict(error: unknown, maxAttempts: number): [string, Json] {
  if (
    [UnavailableError, UnknownOutcomeError, ConflictError].some((kind) => error instanceof kind) ||
    (error instanceof VarveError && ['DISK_FULL', 'TRANSACTION_NOT_FOUND'].includes(error.code))
  ) {
    return ['release', { delay: 'PT1S' }];
  }
  const text = describe(error).slice(0, MAX_ERROR_CHARS).toWellFormed();
  return ['fail', { error: text, maxAttempts: error instanceof RejectedError ? 1 : maxAttempts }];
}

function millis(duration: string): number {
  const part = (unit: string) => Number(duration.match(`([\\d.]+)${unit}`)?.[1] ?? 0);
  return 1000 * (3600 * part('H') + 60 * part('M') + part('S'));
}
