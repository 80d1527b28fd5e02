/* The continuous backup: the moments that it can restore, and the restore. */

import {html, nothing} from '../lib/lit-html/lit-html.js';
import {call, exchange, nullIf, Problem} from '../core/api.js';
import {inputTime, localTime} from '../core/format.js';
import {postOnce} from '../core/intention.js';
import {monitor} from '../core/monitor.js';
import {link} from '../core/router.js';
import {may} from '../core/session.js';
import {ask} from '../ui/dialog.js';
import {acting, notify, warn} from '../ui/notice.js';
import {badge, button, callout, card, emptyState, facts, loaded, padded, statusBadge, textField} from '../ui/parts.js';

/** Returns what the continuous backup can restore, or null if the server has none. */
export const readBackup = () => call('GET', '/v1/admin/backups').catch(nullIf(404));

export function backupBadge(backup) {
  if (!backup) {
    return statusBadge('Not configured', 'warn');
  }
  return backup.error ? statusBadge('Failing', 'bad') : statusBadge('Continuous', 'good');
}

const isCluster = () => monitor.cluster?.members.length > 0;

export const mayRestore = () => may('administer') && !isCluster();

const readStoreId = async () => (await exchange('GET', '/v1/caller')).headers.get('Varve-Store-Id');

/** The server names times in UTC, and the dialog takes local ones. */
const withLocalTimes = text => text.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, localTime);

/** Asks for the ID of the store, and replaces it by a request to `path`. `requestOf` gets the fields of the dialog. */
export async function confirmRestore(title, content, path, requestOf) {
  const storeId = await readStoreId();
  const body = html`
    ${content}
    <p>Queues go back too, so finished jobs may run again and later jobs are gone. All locks and claims end.</p>
    <p>The undone writes stay in the continuous backup, or else in a new checkpoint. A restore can take minutes.</p>
    <p>To confirm, type the ID of the current store: <code>${storeId}</code></p>
    ${textField('Store ID', 'storeId', {isRequired: true})}`;
  const findEffect = async () => {
    const now = await readStoreId();
    return now === storeId ? undefined : {storeId: now};
  };
  const run = async fields => {
    if (fields.storeId.trim() !== storeId) {
      throw Problem.of(`Nothing was restored. The Store ID must be ${storeId}.`);
    }
    const json = {...requestOf(fields), storeId};
    if (await findEffect()) {
      throw Problem.of('The store has been replaced since this dialog was opened, so nothing more was restored.');
    }
    reportRestore(await postOnce(path, {json}, findEffect).catch(problem => {
      throw Object.assign(problem, {message: withLocalTimes(problem.message)});
    }));
  };
  await ask({title, body, confirm: 'Restore', run});
}

function reportRestore({revision, storeId, warnings}) {
  const text = revision === undefined
    ? `The response was lost, but the store was restored: its ID is now ${storeId}.`
    : `The store was restored to revision ${revision}.`;
  if (warnings) {
    warn(withLocalTimes([text, ...warnings].join(' ')));
  } else {
    notify(text);
  }
}

/** The range that `isGrowing` has no fixed end, since the server uploads its newest commits before it restores. */
function restore(from, range, isGrowing) {
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const content = html`
    ${callout('bad', 'All keys go back to the chosen moment, and all later writes are undone.')}
    <p>Enter a time from ${localTime(range.fromTime)} to ${isGrowing ? 'now' : localTime(range.toTime)}, or a revision from
      ${range.fromRevision} to ${isGrowing ? 'the newest' : range.toRevision}. With neither, the last of these moments is restored.</p>
    <div class="fields">
      <label class="field narrow">Time (${zone}) <input name="time" type="datetime-local" step="1"></label>
      <label class="field">Revision <input name="revision" inputmode="numeric" pattern="[0-9]+" autocomplete="off"></label>
    </div>`;
  const requestOf = ({time, revision}) => {
    if (time && revision) {
      throw Problem.of('Nothing was restored. Enter a time or a revision, not both.');
    }
    // The field has no milliseconds, so the second in which the range begins stands for its beginning.
    const isFirstSecond = time && inputTime(time) === inputTime(range.fromTime);
    const moment = isFirstSecond ? String(range.fromRevision) : time && new Date(time).toISOString();
    return {from, to: moment || revision || (isGrowing ? undefined : String(range.toRevision))};
  };
  return confirmRestore('Restore the backup?', content, '/v1/admin/backups/restore', requestOf);
}

function backupView(backup) {
  if (!backup) {
    const hint = html`
      A lost disk would lose this store. Set <code>varve.backup.url</code> to an S3 bucket or a directory, and restart.
      The store can then be restored to any moment of the last seven days.`;
    return emptyState('backup', 'No continuous backup', hint);
  }
  const items = backup.stores.toReversed().flatMap(({storeId, current, ranges}) => ranges.toReversed().map(range => html`
    <li>
      <div class="grow">${facts({
        'Store': html`<code>${storeId}</code> ${current ? badge('Current', 'accent') : nothing}`,
        'Restorable from': localTime(range.fromTime),
        'Restorable to': localTime(range.toTime),
      })}</div>
      ${mayRestore() ? button('Restore to a time …', acting(() => restore(storeId, range, current && range === ranges.at(-1)))) : nothing}
    </li>`));
  const empty = emptyState('backup', 'Nothing to restore yet', 'The first checkpoint has not been uploaded.');
  return html`
    ${padded(html`
      ${backup.error ? callout('bad', backup.error) : nothing}
      ${facts({'Location': html`<code>${backup.url}</code>`})}`)}
    ${items.length ? html`<ul class="jobs restorable">${items}</ul>` : empty}`;
}

/** `backup` is a `Resource` of `readBackup`. */
export function backupCard(backup) {
  const advice = html`
    <p class="card-footer">
      ${isCluster() ? 'A running cluster cannot be restored: start a new cluster from the backup.' : nothing}
      A restore replaces all keys. To take back only some changes, undo them under <a href=${link('history')}>History</a>.
    </p>`;
  const state = backup.value === undefined ? nothing : backupBadge(backup.value);
  return card('Backup and restore', [loaded(backup, backupView), advice], state);
}
