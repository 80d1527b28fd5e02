// Loads any number of writes in a series of commits, each of which is applied once.

import { BulkLoadError, UnknownOutcomeError, VarveError } from './errors.ts';
import { type Json, typeName } from './json.ts';
import { post, withMessage } from './messages.ts';
import { type Loaded, operationJson, type Write } from './model.ts';
import { abortable, sleep } from './timers.ts';
import type { Transport } from './transport.ts';

/** By default, nginx refuses a larger request. */
const MAX_BYTES = 1_000_000;
const BYTES_PER_OPERATION = 100;

/** The time in which a request gets on its way, before the next is encoded. */
const SENDING_MS = 2;

/** Encodes the next request while the server commits the last. */
export async function load(
  transport: Transport,
  writes: Iterable<Write> | AsyncIterable<Write>,
  // An undo of the load finds its commits by their message.
  {
    message = `Bulk load ${crypto.randomUUID().slice(0, 8)}`,
    signal,
  }: { message?: string; signal?: AbortSignal },
): Promise<Loaded> {
  const done = { operations: 0, firstRevision: 0, revision: 0 };
  let [waiting, bytes]: [Json[], number] = [[], 0];
  let sending = Promise.resolve();

  async function commit(operations: Json[]): Promise<void> {
    const request = post('/v1/batch', { operations }, { signal });
    const half = operations.length >> 1;
    if (half > 0 && Buffer.byteLength(request.body ?? '') > MAX_BYTES) {
      await commit(operations.slice(0, half));
      await commit(operations.slice(half));
    } else if (operations.length > 0) {
      await sending;
      sending = transport.write(withMessage(request, message)).then(({ revision }) => {
        done.revision = revision;
        done.firstRevision ||= revision;
        done.operations += operations.length;
      });
      await Promise.race([sending, sleep(SENDING_MS)]);
    }
  }

  /** Returns a commit to wait for, if the write begins a new request. */
  function add(write: Write): Promise<void> | undefined {
    if (!('put' in write || 'delete' in write))
      throw new TypeError('A load takes only put and delete.');
    const operation = operationJson(write);
    const { key, value = '' } = operation.put ?? operation.delete;
    const itsBytes =
      BYTES_PER_OPERATION + (key.base64 ?? key).length + (value.base64 ?? value).length;
    const full = bytes + itsBytes > MAX_BYTES ? waiting : undefined;
    if (full) [waiting, bytes] = [[], 0];
    waiting.push(operation);
    bytes += itsBytes;
    return full && commit(full);
  }

  try {
    if (Symbol.asyncIterator in writes) {
      const addAll = async () => {
        for await (const write of writes) {
          signal?.throwIfAborted();
          await add(write);
        }
      };
      await abortable(addAll(), signal); // the source may wait for ever
    } else {
      for (const write of writes) {
        const committed = add(write);
        if (committed) await committed;
      }
    }
    await commit(waiting);
    await sending;
    return done;
  } catch (error) {
    const cause = await sending.then(
      () => error,
      (refusal) => refusal,
    );
    if (done.operations === 0) throw cause;
    const ofSource = {
      code: 'SOURCE_FAILED',
      detail: `Reading the writes has failed with ${typeName(cause)}.`,
    };
    const aborted = { code: 'ABORTED', detail: 'The load was aborted.' };
    const problem =
      cause instanceof VarveError ? cause.problem : signal?.aborted ? aborted : ofSource;
    const detail = `The first ${done.operations} operations are committed. ${problem.detail}`;
    throw Object.assign(new BulkLoadError({ ...problem, detail }, { cause }), {
      committed: done.operations,
      isExact: !(cause instanceof UnknownOutcomeError || signal?.aborted),
    });
  }
}
