/* Backup, checkpoints, holds, mirrors and maintenance. Whatever removes data asks first. */

import {html, nothing} from '../lib/lit-html/lit-html.js';
import {keyed} from '../lib/lit-html/directives/keyed.js';
import {call, nullIf, SLOW_TIMEOUT_MS} from '../core/api.js';
import {createCheckpoint, createHold, list} from '../core/admin.js';
import {counted, localTime, sentenceCase, size} from '../core/format.js';
import {ensure} from '../core/intention.js';
import {Resource, SELDOM} from '../core/resource.js';
import {may} from '../core/session.js';
import {ask} from '../ui/dialog.js';
import {acting, notify, submitting, warn} from '../ui/notice.js';
import {
  button, callout, card, emptyState, holdTimeField, loaded, pageHeader, statusBadge, table, textField, timeView,
} from '../ui/parts.js';
import {backupCard, confirmRestore, mayRestore, readBackup} from './backup.js';

const MIRROR_TONES = {FOLLOWING: 'good', BLOCKED: 'bad', CONNECTING: 'warn', COPYING: 'warn'};

let backup = null;
let checkpoints = null;
let holds = null;
let mirrors = null;

export const isOffered = () => may('operate');

export function open() {
  if (isOffered()) {
    backup = new Resource(readBackup, SELDOM);
    [checkpoints, holds, mirrors] = ['checkpoints', 'holds', 'mirrors'].map(name => new Resource(() => list(name), SELDOM));
  }
}

async function flush() {
  await ensure('POST', '/v1/admin/flush');
  notify('The memtable was flushed.');
}

async function compact() {
  await ensure('POST', '/v1/admin/compact');
  notify('The compaction has started.');
}

async function prune() {
  const plan = await call('POST', '/v1/admin/prune', {json: {dryRun: true}, isRead: true, timeoutMs: SLOW_TIMEOUT_MS});
  const body = html`
    <p>This removes ${counted(plan.versions, 'version')} (${size(plan.bytes)}) beyond the retention, for good.</p>
    ${callout('warn', 'It also trims the commit log to the last five minutes. '
      + 'A watch or a mirror that is further behind cannot resume, and must read its keys again.')}`;
  const run = async () => {
    const {versions, logTrimmedToRevision: trimmedTo} = await ensure('POST', '/v1/admin/prune', {json: {}});
    const trimmed = trimmedTo ? `The log is trimmed up to revision ${trimmedTo}.` : '';
    notify(`Pruned ${counted(versions, 'version')}. ${trimmed}`);
  };
  await ask({title: 'Prune now?', body, confirm: 'Prune and trim the log', run});
}

function maintenanceCard() {
  const job = (name, description, control) => html`
    <li><div class="grow"><h3>${name}</h3><p class="note">${description}</p></div>${control}</li>`;
  return card('Maintenance', html`
    <ul class="jobs">
      ${job('Flush', 'Moves recent commits from memory to the data files.', button('Flush', acting(flush)))}
      ${job('Compact', 'Frees the disk space of pruned versions.', button('Compact', acting(compact)))}
      ${job('Prune', 'Removes versions beyond the retention, and trims the commit log.',
        button('Prune …', acting(prune), {kind: 'danger'}))}
    </ul>`, html`<span class="note">All three also run by themselves.</span>`);
}

const checkpointPath = ({id}) => `/v1/admin/checkpoints/${encodeURIComponent(id)}`;

async function addCheckpoint() {
  const {id} = await createCheckpoint();
  notify(`Created checkpoint ${id}.`);
}

async function verifyCheckpoint(checkpoint) {
  const {ok, problems} = await ensure('POST', `${checkpointPath(checkpoint)}/verify`);
  if (ok) {
    notify('The checkpoint is valid.');
  } else {
    warn(`The checkpoint is corrupt: ${problems.join(' ')}`);
  }
}

function restoreCheckpoint(checkpoint) {
  const loss = callout('bad', `All writes after revision ${checkpoint.revision} will be undone.`);
  return confirmRestore(`Restore ${checkpoint.id}?`, loss, `${checkpointPath(checkpoint)}/restore`, () => ({}));
}

/** What is gone already counts as removed, so the request can be repeated. */
async function remove(path, report) {
  await ensure('DELETE', path).catch(nullIf(404));
  notify(report);
}

function deleteCheckpoint(checkpoint) {
  const body = html`<p><code>${checkpoint.id}</code> will be deleted for good.</p>`;
  const run = () => remove(checkpointPath(checkpoint), `Deleted checkpoint ${checkpoint.id}.`);
  return ask({title: 'Delete this checkpoint?', body, confirm: 'Delete checkpoint', run});
}

function checkpointRow(checkpoint) {
  const adminActions = html`
    ${mayRestore() ? button('Restore …', acting(() => restoreCheckpoint(checkpoint))) : nothing}
    ${button('Delete …', acting(() => deleteCheckpoint(checkpoint)), {kind: 'danger'})}`;
  const actions = html`
    ${button('Verify', acting(() => verifyCheckpoint(checkpoint)))} ${may('administer') ? adminActions : nothing}`;
  const {id, createdAt, revision, bytes} = checkpoint;
  return [html`<code>${id}</code>`, localTime(createdAt), revision, size(bytes), keyed(id, actions)];
}

function checkpointsCard() {
  const empty = emptyState('backup', 'No checkpoints', 'A checkpoint is a local copy of the store at one revision.');
  const head = ['ID', 'Created', 'Revision', 'Size', 'Actions'];
  const view = all => table('Checkpoints', head, all.map(checkpointRow), empty);
  const action = button('Create checkpoint', acting(addCheckpoint), {iconName: 'plus'});
  return card('Checkpoints', loaded(checkpoints, view), action);
}

async function holdNewest({label, ttl}, form) {
  const {revision} = await createHold({label, ttl});
  form.reset();
  notify(`Revision ${revision} is held.`);
}

function releaseHold({id, label, revision}) {
  const body = html`<p>Without the hold <b>${label}</b>, the next prune may remove the state of revision ${revision}.</p>`;
  const run = () => remove(`/v1/admin/holds/${id}`, `Released the hold of revision ${revision}.`);
  return ask({title: 'Release this hold?', body, confirm: 'Release hold', run});
}

function holdsCard() {
  const release = hold => button('Release …', acting(() => releaseHold(hold)), {kind: 'danger'});
  const row = hold => [hold.label, hold.revision, timeView(hold.expiresAt), keyed(hold.id, release(hold))];
  const empty = emptyState('lock', 'No holds', 'A hold keeps a revision readable, even beyond the retention.');
  return card('Holds', html`
    ${loaded(holds, all => table('Holds', ['Label', 'Revision', 'Expires', 'Actions'], all.map(row), empty))}
    <form class="card-footer fields" @submit=${submitting(holdNewest)}>
      ${textField('Label', 'label', {isRequired: true})}
      ${holdTimeField()}
      <button>Hold the newest revision</button>
    </form>`);
}

function mirrorRow({name, state, reason, revision}) {
  const command = state === 'PAUSED' ? 'resume' : 'pause';
  const run = () => ensure('POST', `/v1/admin/mirrors/${encodeURIComponent(name)}/${command}`);
  const status = html`${statusBadge(sentenceCase(state), MIRROR_TONES[state])} ${reason ?? nothing}`;
  return [name, status, revision, button(sentenceCase(command), acting(run))];
}

function mirrorsCard() {
  const head = ['Name', 'State', 'Source revision', 'Actions'];
  return card('Mirrors', table('Mirrors', head, mirrors.value.map(mirrorRow)));
}

export function template() {
  const header = pageHeader('Operate', 'Backup and restore, checkpoints, holds, mirrors and maintenance.');
  if (!isOffered() || !checkpoints) {
    return html`${header} ${emptyState('lock', 'Not permitted', 'This page needs the role operator or admin.')}`;
  }
  const mirrored = mirrors.value?.length ? mirrorsCard() : nothing;
  return [header, backupCard(backup), checkpointsCard(), holdsCard(), mirrored, maintenanceCard()];
}
