/* Locks with their holders and waiters, and queues with their depth, age and dead letters. */

import {html, nothing} from '../lib/lit-html/lit-html.js';
import {Problem} from '../core/api.js';
import {ofParameter, toLine, toParameter} from '../core/bytes.js';
import {discard, discover, readDeadLetters, readFailure, readLock, readQueue, requeue} from '../core/coordination.js';
import {counted, duration, secondsSince, timeOfDay, whole} from '../core/format.js';
import {Resource} from '../core/render.js';
import {go, link} from '../core/router.js';
import {may} from '../core/session.js';
import {prefixRange} from '../core/store.js';
import {ask} from '../ui/dialog.js';
import {acting, notify, submitting} from '../ui/notice.js';
import {
  badge, button, callout, card, emptyState, keyName, linkButton, loaded, pageHeader, searchField, statusBadge, table,
  timeView,
} from '../ui/parts.js';
import {preview} from '../ui/value.js';

const LISTED_WAITERS = 3;
const LISTED_FOLDERS = 20;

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
  deadLetters = at.queue && new Resource(() => readLetters(ofParameter(at.queue)));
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
  const {signal} = reading;
  const found = await discover(ofParameter(at.prefix), signal);
  const [locks, queues] = [[], []];
  for (const name of found.queues) {
    queues.push(await readQueue(name, signal));
  }
  for (const name of found.locks) {
    locks.push(await readLock(name, signal));
  }
  return {...found, queues, locks: locks.filter(lock => lock.holder || lock.waiterCount), time: Date.now()};
}

async function readLetters(queue, last) {
  const {letters, more} = await readDeadLetters(queue, last);
  const describe = async letter => ({...letter, failure: await readFailure(queue, letter)});
  return {queue, more, letters: await Promise.all(letters.map(describe))};
}

async function loadMore(page) {
  const shown = deadLetters;
  const next = await readLetters(page.queue, page.letters.at(-1).key);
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

/** Goes through the dead letters once, in order, so a job that fails again at once is not requeued twice. */
async function requeueAll(queue) {
  const body = html`<p>Every dead letter of ${keyName(queue)} becomes a job again, with all its attempts.</p>`;
  if (!await ask({title: 'Requeue all dead letters?', body, confirm: 'Requeue all', kind: 'primary'})) {
    return;
  }
  let count = 0;
  try {
    for (let page = null; page?.more ?? true;) {
      page = await readDeadLetters(queue, page?.letters.at(-1).key);
      count += (await Promise.all(page.letters.map(letter => requeue(queue, letter)))).filter(Boolean).length;
      notify(`Requeued ${counted(count, 'job')}${page.more ? ' so far' : ''}.`);
    }
  } finally {
    await refresh();
  }
}

const keysLink = name => html`<a href=${link('keys', {folder: toParameter(`${name}/`)})}>${keyName(name)}</a>`;

function queuesCard({queues, time}) {
  const deadLink = (name, dead) => html`
    <a href=${link('queues', {...at, queue: toParameter(name)})}>${badge(counted(dead, 'dead letter'), 'bad')}</a>`;
  const row = ({name, depth, ready, running, delayed, dead, oldest}) => [
    keysLink(name),
    dead ? deadLink(name, dead) : html`<span class="note">None</span>`,
    html`<strong>${whole(depth)}</strong>`,
    oldest ? duration(secondsSince(oldest) - secondsSince(time)) : '–',
    ...[ready, running, delayed].map(whole),
  ];
  const head = ['Queue', 'Dead letters', 'Depth', 'Oldest job', 'Ready', 'Running', 'Delayed'];
  const empty = emptyState('queues', 'No queues', 'A queue is listed while it has jobs or dead letters.');
  return card('Queues', table('Queues', head, queues.map(row), empty));
}

function locksCard({locks, time}) {
  const waiting = ({waiters, waiterCount}) => html`
    ${waiters.slice(0, LISTED_WAITERS).map(owner => html`<bdi class="cut">${toLine(owner)}</bdi>`)}
    ${waiterCount > LISTED_WAITERS ? html`<span class="note">and ${whole(waiterCount - LISTED_WAITERS)} more</span>` : ''}`;
  const secondsUntil = later => (Date.parse(later) - time) / 1000;
  const row = lock => [
    keysLink(lock.name),
    lock.holder ? html`<bdi class="cut">${toLine(lock.holder.owner)}</bdi>` : statusBadge('Changing hands', 'warn'),
    lock.waiterCount ? waiting(lock) : html`<span class="note">None</span>`,
    lock.holder?.since ? duration(-secondsUntil(lock.holder.since)) : '–',
    lock.holder?.expiresAt ? duration(secondsUntil(lock.holder.expiresAt)) : '–',
    lock.holder?.token ?? '–',
  ];
  const head = ['Lock', 'Holder', 'Waiters', 'Held for', 'Lease left', 'Fencing token'];
  const empty = emptyState('lock', 'No locks', 'A lock is listed while a client holds it or waits for it.');
  return card('Locks', table('Locks', head, locks.map(row), empty));
}

function deadLettersView(page) {
  const {queue, letters, more} = page;
  const actions = letter => html`
    <div class="bar">
      ${button('Requeue', acting(() => change(requeue(queue, letter), 'Requeued 1 job.')))}
      ${button('Discard …', acting(() => confirmDiscard(queue, letter)), {kind: 'danger'})}
    </div>`;
  const item = letter => {
    const {attempts, error, time} = letter.failure;
    return html`
      <li>
        <div class="grow">
          <a href=${link('keys', {key: toParameter(letter.key)})}>
            <code class="cut">${preview(letter.value) || '(empty)'}</code>
          </a>
          <p class="error">${error ?? 'No error was recorded.'}</p>
          <p class="note">Job ${toLine(letter.id)}${attempts ? `, ${counted(attempts, 'attempt')}` : ''}${time ? ', ' : ''}
            ${timeView(time)}</p>
        </div>
        ${mayChange(queue) ? actions(letter) : nothing}
      </li>`;
  };
  return !letters.length ? emptyState('check', 'No dead letters') : html`
    <ul class="jobs dead-letters">${letters.map(item)}</ul>
    ${more ? html`<div class="card-footer">${button('Load more', acting(() => loadMore(page)))}</div>` : nothing}`;
}

const mayChange = queue => may('write', prefixRange(`${queue}/_`));

function deadLettersCard() {
  const queue = ofParameter(at.queue);
  const mayRequeue = deadLetters.value?.letters.length > 0 && mayChange(queue);
  return card(html`Dead letters of ${keyName(queue)}`, loaded(deadLetters, deadLettersView), html`
    ${mayRequeue ? button('Requeue all …', acting(() => requeueAll(queue))) : nothing}
    ${linkButton('Close', link('queues', {prefix: at.prefix}))}`);
}

function omissions({skipped, isComplete}) {
  const folderLink = folder => html` <a href=${link('queues', {prefix: toParameter(folder)})}>${keyName(folder)}</a>`;
  const folders = html`
    Large folders were not searched. Select one to search it:${skipped.slice(0, LISTED_FOLDERS).map(folderLink)}
    ${skipped.length > LISTED_FOLDERS ? `and ${skipped.length - LISTED_FOLDERS} more` : nothing}`;
  return html`
    ${isComplete ? nothing : callout('warn', 'The search stopped before the last key. Enter a longer prefix.')}
    ${skipped.length ? callout('accent', folders) : nothing}`;
}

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
