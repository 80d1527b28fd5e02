// @ts-check
/* Lists and creates checkpoints and holds. */

import {call} from './api.js';
import {commit, newKey, postOnce} from './intention.js';

/** @typedef {{id: string} & Record<string, any>} Item */

/**
 * @param {string} kind such as `holds`
 * @returns {Promise<Item[]>}
 */
export const list = async kind => (await call('GET', `/v1/admin/${kind}`))[kind];

/** A node forgets the keys of checkpoints when it restarts, so the list settles a lost response. */
export async function createCheckpoint() {
  const known = new Set((await list('checkpoints')).map(({id}) => id));
  const findEffect = async () =>
    (await list('checkpoints')).find(({id, origin}) => !known.has(id) && origin === 'MANUAL');
  return postOnce('/v1/admin/checkpoints', {headers: {'Idempotency-Key': newKey()}}, findEffect);
}

/** @param {{label: string, ttl: string, revision?: number}} hold */
export const createHold = hold => commit('POST', '/v1/admin/holds', {json: hold});
