// @ts-check
/* Every request that changes something is sent from here, so that it takes effect once, whatever becomes of responses. */

import {call, Problem, SLOW_TIMEOUT_MS} from './api.js';
import {refreshPage} from './resource.js';

/** How long to try after the first failure. The election of a leader takes a few seconds. */
const PATIENCE_MS = 15_000;
const MAX_PAUSE_MS = 1000;

/** The time that the server gives the body of a request. A retry then learns whether the request still runs. */
const KEYED_TIMEOUT_MS = 30_000;
const BYTES_PER_MS = 1000;

/** The server sends these before it looks for an earlier attempt, so they say nothing about that attempt. */
const EARLY_REFUSALS = [401, 403, 408, 429];

const UNKNOWN = 'The outcome is unknown, because the server has not confirmed this action.';

/** The idempotency keys of the requests whose outcomes are unknown. @type {Map<string, string>} */
const unresolved = new Map();

/** Returns an idempotency key. `randomUUID` would need HTTPS. */
export const newKey = () => crypto.getRandomValues(new Uint32Array(4)).join('-');

/** @typedef {{headers?: Record<string, string>} & Record<string, unknown>} Options */

/**
 * Sends a write with an idempotency key. If its outcome stays unknown, the same request later gets the same key.
 *
 * @param {string} method
 * @param {string} path
 * @param {Options} options those of `call`
 */
export async function commit(method, path, options) {
  const request = JSON.stringify([method, path, options]);
  const key = unresolved.get(request) ?? newKey();
  const headers = {...options.headers, 'Idempotency-Key': key};
  const timeoutMs = KEYED_TIMEOUT_MS + Math.ceil(request.length / BYTES_PER_MS);
  const send = () => call(method, path, {...options, headers, timeoutMs});
  try {
    return await settle(send, send, 'Repeat it to find out: it takes effect only once.', unresolved.delete(request));
  } catch (problem) {
    if (problem instanceof Problem && problem.isUnknown) {
      unresolved.set(request, key);
    }
    throw problem;
  }
}

/**
 * Sends a request that takes no idempotency key, because a repetition changes nothing more.
 *
 * @param {string} method
 * @param {string} path
 * @param {Options} [options] those of `call`
 */
export function ensure(method, path, options) {
  const send = () => call(method, path, {...options, timeoutMs: SLOW_TIMEOUT_MS});
  return settle(send, send, 'It is safe to repeat.', false);
}

/**
 * Sends a request that must not be repeated. If the response is lost, looks for the effect instead.
 *
 * @param {string} path
 * @param {Options} options those of `call`
 * @param {() => Promise<object | undefined>} findEffect returns what stands for the response, once there is an effect
 */
export function postOnce(path, options, findEffect) {
  const find = async (/** @type {Problem} */ otherwise) => (await findEffect()) ?? Promise.reject(otherwise);
  // A browser repeats a request by itself if a connection that it has reused is closed.
  const send = () =>
    call('POST', path, {...options, timeoutMs: SLOW_TIMEOUT_MS}).catch(problem =>
      problem.status === 412 ? find(problem) : Promise.reject(problem),
    );
  return settle(send, () => find(Problem.unanswered()), 'Look for its effect before you repeat it.', false);
}

/**
 * Tries until the outcome is known, and then refreshes the page.
 *
 * @param {() => Promise<any>} send
 * @param {() => Promise<any>} inquire takes the place of `send` once an attempt may have taken effect
 * @param {string} advice what to do if the outcome stays unknown
 * @param {boolean} wasSent whether an earlier attempt may have taken effect
 */
async function settle(send, inquire, advice, wasSent) {
  let [isUnknown, deadline] = [wasSent, Infinity];
  for (let pauseMs = 100; ; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
    try {
      const result = await (isUnknown ? inquire() : send());
      refreshPage();
      return result;
    } catch (problem) {
      if (!(problem instanceof Problem)) {
        throw problem;
      }
      const isRunning = problem.code === 'IDEMPOTENCY_IN_PROGRESS';
      const isPassing = isRunning || problem.isOutage || problem.status === 429;
      isUnknown =
        isRunning || problem.isUnknown || (isUnknown && (isPassing || EARLY_REFUSALS.includes(problem.status)));
      deadline = Math.min(isRunning ? Infinity : deadline, Date.now() + PATIENCE_MS);
      if (!isPassing || Date.now() >= deadline) {
        refreshPage();
        throw isUnknown ? new Problem(0, {detail: `${UNKNOWN} ${advice}`, outcome: 'unknown'}) : problem;
      }
    }
    await new Promise(resolve => setTimeout(resolve, pauseMs));
  }
}
