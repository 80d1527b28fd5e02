/* Locks with their holders and waiters, and queues with their depth, age and dead letters. */

import {html, nothing} from '../lib/lit-html/lit-html.js';
import {Problem} from '../core/api.js';
import {ofParameter, ofText, toLine, toParameter} from '../core/bytes.js';
import {discard, list, readDeadLetters, requeue, requeueAll} from '../core/coordination.js';
import {counted, duration, secondsSince, timeOfDay, whole} from '../core/format.js';
import {Resource} from '../core/render.js';
import {go, link} from '../core/router.js';
import {may} from '../core/session.js';
import {keyRange} from '../core/store.js';
import {ask} from '../ui/dialog.js';
import {acting, notify, submitting} from '../ui/notice.js';
import {
  badge, button, callout, card, emptyState, keyName, linkButton, loaded, pageHeader, searchField, statusBadge, table,
  timeView,
} from '../ui/parts.js';
import {preview} from '../ui/value.js';

const LISTED_WAITERS = 3;

/** The address has a `prefix`, and the `queue` whose dead letters are shown. */
let at = {};
let summary = null;
let deadLetters = null;
let reading = null;

export const isOffered = () => may('read');

export function open(parameters) {
  const isNew = !summary || parameters.prefix !== at.prefix;
  at = parameters;
  if (isNew) {
    summary = new Resource(readSummary);
  }
  deadLetters = at.queue && new Resource(() => readDeadLetters(ofParameter(at.queue)));
}

export function close() {
  reading?.abort();
  summary = null;
}

function refresh() {
  return Promise.all([summary?.reload(), deadLetters?.reload()]);
}

async function readSummary() {
  reading?.abort();
  reading = new AbortController();
  return {...await list(ofParameter(at.prefix), reading.signal), time: Date.now()};
}

async function loadMore(page) {
  const shown = deadLetters;
  const next = await readDeadLetters(page.queue, page.next);
  shown.value = {...next, letters: [...page.letters, ...next.letters]};
}

async function change(work, report) {
  const hasWritten = await work;
  await refresh();
  if (!hasWritten) {
    throw Problem.of('Another client has requeued or discarded this dead letter meanwhile.');
  }
  notify(report);
}

async function confirmDiscard(queue, letter) {
  const body = html`<p>The job ${keyName(letter.id)} will be deleted, and never run.</p>`;
  if (await ask({title: 'Discard this dead letter?', body, confirm: 'Discard'})) {
    await change(discard(queue, letter), 'Discarded 1 job.');
  }
}

async function confirmRequeueAll(queue) {
  const body = html`<p>Every dead letter of ${keyName(queue)} becomes a job again, with all its attempts.</p>`;
  if (!await ask({title: 'Requeue all dead letters?', body, confirm: 'Requeue all', kind: 'primary'})) {
    return;
  }
  try {
    notify(`Requeued ${counted(await requeueAll(queue), 'job')}.`);
  } finally {
    await refresh();
  }
}

function queuesCard({queues, time}) {
  const deadLink = (name, dead) => html`
    <a href=${link('queues', {...at, queue: toParameter(name)})}>${badge(counted(dead, 'dead letter'), 'bad')}</a>`;
  const row = ({name, ready, running, delayed, dead, oldest}) => [
    keyName(name),
    dead ? deadLink(name, dead) : html`<span class="note">None</span>`,
    html`<strong>${whole(ready + running + delayed)}</strong>`,
    oldest ? duration(secondsSince(oldest) - secondsSince(time)) : '–',
    ...[ready, running, delayed].map(whole),
  ];
  const head = ['Queue', 'Dead letters', 'Depth', 'Oldest job', 'Ready', 'Running', 'Delayed'];
  const empty = emptyState('queues', 'No queues', 'A queue is listed while it has jobs or dead letters.');
  return card('Queues', table('Queues', head, queues.map(row), empty));
}

function locksCard({locks, time}) {
  const waiting = ({waiters}) => html`
    ${waiters.slice(0, LISTED_WAITERS).map(owner => html`<bdi class="cut">${toLine(ofText(owner))}</bdi>`)}
    ${waiters.length > LISTED_WAITERS ? html`<span class="note">and ${whole(waiters.length - LISTED_WAITERS)} more</span>` : ''}`;
  const secondsUntil = later => (Date.parse(later) - time) / 1000;
  const row = lock => [
    keyName(lock.name),
    lock.holder ? html`<bdi class="cut">${toLine(ofText(lock.holder.owner))}</bdi>` : statusBadge('Changing hands', 'warn'),
    lock.waiters.length ? waiting(lock) : html`<span class="note">None</span>`,
    lock.holder?.since ? duration(-secondsUntil(lock.holder.since)) : '–',
    lock.holder?.expiresAt ? duration(secondsUntil(lock.holder.expiresAt)) : '–',
    lock.holder?.token ?? '–',
  ];
  const head = ['Lock', 'Holder', 'Waiters', 'Held for', 'Lease left', 'Fencing token'];
  const empty = emptyState('lock', 'No locks', 'A lock is listed while a client holds it.');
  return card('Locks', table('Locks', head, locks.map(row), empty));
}

function deadLettersView(page) {
  const {queue, letters, next} = page;
  const actions = letter => html`
    <div class="bar">
      ${button('Requeue', acting(() => change(requeue(queue, letter), 'Requeued 1 job.')))}
      ${button('Discard …', acting(() => confirmDiscard(queue, letter)), {kind: 'danger'})}
    </div>`;
  const item = letter => {
    const {failures, error, time} = letter;
    return html`
      <li>
        <div class="grow">
          <code class="cut">${preview(queue, letter.value) || '(empty)'}</code>
          <p class="error">${error ?? 'No error was recorded.'}</p>
          <p class="note">Job ${letter.id}, ${counted(failures, 'attempt')}, ${timeView(time)}</p>
        </div>
        ${mayChange(queue) ? actions(letter) : nothing}
      </li>`;
  };
  return !letters.length ? emptyState('check', 'No dead letters') : html`
    <ul class="jobs dead-letters">${letters.map(item)}</ul>
    ${next ? html`<div class="card-footer">${button('Load more', acting(() => loadMore(page)))}</div>` : nothing}`;
}

const mayChange = queue => may('write', keyRange(queue));

function deadLettersCard() {
  const queue = ofParameter(at.queue);
  const mayRequeue = deadLetters.value?.letters.length > 0 && mayChange(queue);
  return card(html`Dead letters of ${keyName(queue)}`, loaded(deadLetters, deadLettersView), html`
    ${mayRequeue ? button('Requeue all …', acting(() => confirmRequeueAll(queue))) : nothing}
    ${linkButton('Close', link('queues', {prefix: at.prefix}))}`);
}

const omissions = ({isComplete}) =>
  isComplete ? nothing : callout('warn', 'Only the first names are listed. Enter a longer prefix.');

export function template() {
  const view = found => [omissions(found), queuesCard(found), deadLetters ? deadLettersCard() : nothing, locksCard(found)];
  const time = summary.value ? html`<span class="note">As of ${timeOfDay(summary.value.time)}</span>` : nothing;
  return html`
    ${pageHeader('Locks and queues', 'The holders of locks, and the jobs that wait in queues.', html`
      ${time} ${button('Refresh', acting(refresh), {iconName: 'refresh'})}`)}
    <form class="bar" role="search" @submit=${submitting(fields => go('queues', fields))}>
      ${searchField('Prefix', 'prefix', at.prefix, {iconName: 'folder'})}
      <button>Show</button>
    </form>
    ${loaded(summary, view)}`;
}
