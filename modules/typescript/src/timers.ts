import { UnavailableError } from './errors.ts';

/** A timer with a longer delay would fire at once. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

/** Resolves after `ms`, or as soon as `signal` is aborted. */
export function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const wake = () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', wake);
      resolve();
    };
    const timer = setTimeout(wake, signal?.aborted ? 0 : Math.min(Math.max(ms, 0), MAX_TIMER_MS));
    signal?.addEventListener('abort', wake);
  });
}

/** Pauses that double from 50 ms to 2 s, for up to `totalMs` in all. */
export class Backoff {
  readonly #deadline: number;
  #pauseMs = 25;

  constructor(totalMs = Infinity) {
    this.#deadline = performance.now() + totalMs;
  }

  /** Waits until the next attempt is due. Returns false at once if the time is used up. */
  async pause(error: unknown, signal?: AbortSignal): Promise<boolean> {
    this.#pauseMs = Math.min(2 * this.#pauseMs, 2000);
    const askedMs = error instanceof UnavailableError ? error.retryAfterMs : 0;
    const ms = Math.max(this.#pauseMs * (1 - Math.random() / 2), askedMs);
    if (performance.now() + ms >= this.#deadline) return false;
    await sleep(ms, signal);
    return true;
  }
}

/** Waits for work that goes on after an abort, for example because other calls share it. */
export function abortable<T>(work: Promise<T>, signal?: AbortSignal): Promise<T> {
  if (!signal) return work;
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}
