/* Commits as they happen. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {Problem, watch} from './api.js';
import {prefixEnd, ofJson, ofParameter, ofText, toBase64Url, toLine, toParameter} from './bytes.js';
import {attempt, go, link, localTime, submit, update} from './shell.js';

const MAX_COMMITS = 200;
const SHOWN_CHANGES = 20;
const PAUSE_MS = 1000;

let prefix = '';
let filter = '';
let commits = [];

/** The last revision that was sent, after which a watch resumes. */
let last = null;
let stream = null;

export function open(parameters) {
  if ((parameters.prefix ?? '') !== prefix) {
    close();
    prefix = parameters.prefix ?? '';
    commits = [];
    last = null;
  }
  if (!stream) {
    resume();
  }
}

export function close() {
  stream?.abort();
  stream = null;
}

function resume() {
  const opened = new AbortController();
  stream = opened;
  attempt(async () => {
    try {
      while (!opened.signal.aborted) {
        await watch(query(), opened.signal, take);
        await new Promise(done => setTimeout(done, PAUSE_MS)); // the service has ended the stream, to go on with a new one
      }
    } finally {
      if (stream === opened) {
        stream = null;
      }
    }
  });
}

function query() {
  const start = ofParameter(prefix);
  const end = prefixEnd(start);
  return {start: start && toBase64Url(start), end: end && toBase64Url(end), encoding: 'base64url', after: last};
}

function take(line) {
  if (line.problem) {
    throw new Problem(line.problem.status, line.problem);
  }
  if (line.part === undefined || line.last) {
    last = line.revision ?? line.progress ?? last;
  }
  if (line.changes || line.deletedRanges) {
    commits = [line, ...commits].slice(0, MAX_COMMITS);
    update();
  }
}

function changesOf(commit) {
  const renewals = (commit.renewals ?? []).map(renewal => ({...renewal, renewed: true}));
  return [...commit.changes ?? [], ...renewals]
    .map(change => ({...change, key: ofJson(change.key), value: change.value === undefined ? null : ofJson(change.value)}))
    .filter(({key, value}) => key.includes(filter) || value?.includes(filter));
}

function changeView({key, value, deleted, expired, renewed}) {
  const note = renewed ? 'renewed' : expired ? 'expired' : 'deleted';
  return html`
    <li class="cut"><a href=${link('keys', {key: toParameter(key)})}><bdi>${toLine(key)}</bdi></a>
      ${deleted || value === null ? html`<em>${note}</em>` : html`= ${toLine(value.slice(0, 200))}`}</li>`;
}

function commitView(commit) {
  const changes = changesOf(commit);
  const ranges = filter ? [] : commit.deletedRanges ?? [];
  if (!changes.length && !ranges.length) {
    return nothing;
  }
  return html`
    <li>
      <span class="note">Revision ${commit.revision}${commit.time ? `, ${localTime(commit.time)}` : nothing}</span>
      <ul>
        ${changes.slice(0, SHOWN_CHANGES).map(changeView)}
        ${changes.length > SHOWN_CHANGES ? html`<li>and ${changes.length - SHOWN_CHANGES} more</li>` : nothing}
        ${ranges.map(range => html`<li><em>deleted:</em> ${rangeText(range)}</li>`)}
      </ul>
    </li>`;
}

function rangeText({start, end}) {
  const text = key => toLine(ofJson(key));
  return `all keys${start === undefined ? '' : ` from ${text(start)} on`}${end === undefined ? '' : ` up to ${text(end)}`}`;
}

export function template() {
  return html`
    <h1>Live</h1>
    <form class="bar" @submit=${submit(fields => go('live', fields))}>
      <label>Prefix <input name="prefix" type="search" .value=${prefix} autocomplete="off" spellcheck="false"></label>
      <button>Watch</button>
      <label>Filter <input type="search" autocomplete="off" @input=${event => {
        filter = ofText(event.target.value);
        update();
      }}></label>
      <button type="button" @click=${() => {
        stream ? close() : resume();
        update();
      }}>${stream ? 'Pause' : 'Resume'}</button>
      <span class="note" role="status">${stream ? 'Watching' : 'Paused'}</span>
    </form>
    ${commits.length
      ? html`<ol class="commits">${commits.map(commitView)}</ol>`
      : html`<p class="empty">Commits appear here as they are made.</p>`}`;
}
