/* Reads and changes locks and queues. Names are byte strings here, as keys are. */

import {call} from './api.js';
import {ofJson, ofText, toBase64Url, toText} from './bytes.js';
import {commit, postOnce} from './intention.js';

const MAX_NAMES = 200;
const DEAD_LETTERS_A_PAGE = 50;

/** Returns the first `locks` and `queues` with a prefix, and whether the lists are complete. */
export async function list(prefix) {
  const query = {encoding: 'base64url', prefix: toBase64Url(prefix), limit: MAX_NAMES};
  const pages = await Promise.all(['/v1/locks', '/v1/queues'].map(path => call('GET', path, {query})));
  const named = item => ({...item, name: ofText(item.name)});
  return {locks: pages[0].locks.map(named), queues: pages[1].queues.map(named), isComplete: pages.every(page => !page.next)};
}

/** Returns a page of the dead `letters` of a queue, and the `next` value of `after` if there are more. */
export async function readDeadLetters(queue, after) {
  const query = {queue: toText(queue), dead: true, after, limit: DEAD_LETTERS_A_PAGE};
  const {jobs, next} = await call('GET', '/v1/queues/jobs', {query});
  return {queue, next, letters: jobs.map(job => ({...job, value: ofJson(job.value)}))};
}

const change = (action, queue, id) => commit('POST', `/v1/queues/${action}`, {json: {queue: toText(queue), id, dead: true}});

/** Makes a dead letter a job again, with the same ID and no attempts. Returns false if another client was first. */
export const requeue = async (queue, id) => (await change('requeue', queue, id)).done;

/** Makes all dead letters jobs again, and returns their number unless the response was lost. */
export async function requeueAll(queue) {
  const findEffect = async () => (await readDeadLetters(queue)).letters.length ? undefined : {};
  return (await postOnce('/v1/queues/requeue-all', {json: {queue: toText(queue)}}, findEffect)).requeued;
}

/** Deletes a dead letter. Returns false if it is none any more. */
export const discard = async (queue, id) => (await change('cancel', queue, id)).done;
