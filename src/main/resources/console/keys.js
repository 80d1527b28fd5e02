/* All keys as a tree, and one of them with its value; now, or as they were. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {call, readTimeline, writeEntry} from './api.js';
import {ofParameter, ofText, toParameter} from './bytes.js';
import {EntryPane, fields} from './entry.js';
import {attempt, go, localTime, submit, notify, update} from './shell.js';
import {Tree} from './tree.js';

let at = {};
let tree = null;
let pane = null;
let isNew = false;

/** How many stops are split without being asked for. Each takes a scan of the prefix. */
const EAGER_SPLITS = 16;

/**
 * The stops of the slider, oldest first: each a `time`, and the `revision` that the prefix had then. A stop
 * that `isMerged` stands for several commits after `from`.
 */
let stops = null;
let time = null;

export function open({prefix, key, revision, travel}) {
  const isOther = !tree || prefix !== at.prefix || revision !== at.revision;
  const isOtherKey = isOther || key !== at.key;
  const isOtherTravel = !tree || prefix !== at.prefix || travel !== at.travel;
  at = {prefix, key, revision, travel};
  if (isOther) {
    readTree();
    readTime();
  }
  if (isOtherKey) {
    showKey();
  }
  if (travel && isOtherTravel) {
    readStops();
  }
}

export function close() {
  tree = null; // what it shows may be of another caller by then
}

function readTree() {
  tree = new Tree({
    prefix: ofParameter(at.prefix),
    revision: at.revision,
    key: at.key === undefined ? undefined : ofParameter(at.key),
    choose: key => move({key: toParameter(key)}),
  });
}

function showKey() {
  isNew = false;
  pane = at.key === undefined ? null : new EntryPane(ofParameter(at.key), at.revision, changed);
}

/** After a key was written, or deleted if it is null. */
function changed(key) {
  readTree();
  if (key === null) {
    move({key: undefined});
  } else if (toParameter(key) === at.key) {
    showKey();
  } else {
    move({key: toParameter(key)});
  }
  update();
}

function move(to) {
  go('keys', {...at, ...to});
}

function readStops() {
  const {prefix} = at;
  stops = null;
  attempt(async () => {
    const found = await readTimeline(ofParameter(prefix)).then(firstStops, problem => {
      if (problem.status !== 403) {
        throw problem;
      }
      return []; // the caller may read only some of these keys
    });
    if (prefix !== at.prefix) {
      return;
    }
    stops = found;
    for (let i = 0; i < EAGER_SPLITS && prefix === at.prefix && stops?.some(stop => stop.isMerged); i++) {
      update();
      await split(stops.findLast(stop => stop.isMerged));
    }
  });
}

function firstStops({oldestRevision, buckets}) {
  return oldestRevision
    ? [{time: buckets[0].from, revision: oldestRevision}, ...stopsOf(buckets, oldestRevision)]
    : stopsOf(buckets, buckets[0].from);
}

/** `start` is the revision or the time after which the first bucket begins. */
function stopsOf(buckets, start) {
  return buckets.flatMap(({from, to, commits, lastRevision}, i) => commits ? [{
    time: to, revision: lastRevision, isMerged: commits > 1, from: i ? from : start, spanMs: new Date(to) - new Date(from),
  }] : []);
}

/** Replaces a stop with finer ones. Time cannot part the commits of a millisecond, so there the last is split off. */
async function split(stop) {
  const isByTime = stop.spanMs > 1;
  const {buckets} = await readTimeline(ofParameter(at.prefix), stop.from, isByTime ? stop.revision : stop.revision - 1);
  const finer = [...stopsOf(buckets, stop.from), ...isByTime ? [] : [{...stop, isMerged: false}]];
  stops = stops?.flatMap(each => each === stop ? finer : [each]);
}

function shownRevision() {
  return Number(at.revision ?? stops.at(-1).revision);
}

/** Moves to the next commit of the prefix, or to the previous one. */
async function step(isForward) {
  const {prefix} = at;
  const shown = shownRevision();
  const ahead = () => stops?.find(stop => stop.revision >= (isForward ? shown + 1 : shown));
  while (prefix === at.prefix && ahead()?.isMerged) {
    await split(ahead());
  }
  const target = isForward ? ahead() : stops?.findLast(stop => stop.revision < shown);
  if (target && prefix === at.prefix) {
    move({revision: target.revision});
  }
}

function slider(all) {
  if (!all.length) {
    return html`<p>For a slider, enter a prefix that has a history, and whose keys you may all read.</p>`;
  }
  const position = Math.max(0, all.findLastIndex(stop => stop.revision <= shownRevision()));
  return html`
    <div class="bar">
      <label>Changes since ${localTime(all[0].time)}
        <input type="range" min="0" max=${all.length - 1} .value=${String(position)} aria-valuetext=${localTime(all[position].time)}
               @change=${event => move({revision: all[event.target.value].revision})}></label>
      <button @click=${() => attempt(() => step(false))}>Previous change</button>
      <button @click=${() => attempt(() => step(true))}>Next change</button>
    </div>`;
}

function readTime() {
  time = null;
  if (at.revision) {
    // The log may have been trimmed past this commit, and then its time is not known.
    call('GET', `/v1/revisions/${at.revision}`).then(commit => {
      time = commit.time;
      update();
    }, () => {});
  }
}

async function create({name, text, contentType}) {
  const key = ofText(name);
  try {
    await writeEntry(key, {value: ofText(text), contentType}, null);
  } catch (problem) {
    if (problem.body?.code === 'PRECONDITION_FAILED') {
      notify('The key already exists.', 'Show it', () => changed(key));
      return;
    }
    throw problem;
  }
  changed(key);
  notify('Saved.');
}

function travelBar() {
  if (!at.travel) {
    return nothing;
  }
  return html`
    <section class="travel" aria-label="Time travel">
      ${stops ? slider(stops) : nothing}
      <form class="bar" @submit=${submit(({moment}) => travelTo(moment))}>
        <label>Time <input type="datetime-local" name="moment" step="1" required></label>
        <button>Go to time</button>
        <button type="button" @click=${() => move({revision: undefined, travel: undefined})}>Back to now</button>
      </form>
    </section>`;
}

/** Finds the revision of a time, which the service knows. */
async function travelTo(moment) {
  const page = await call('GET', '/v1/entries', {
    query: {at: new Date(moment).toISOString(), limit: 1, keysOnly: true, prefix: at.prefix},
  });
  move({revision: page.revision});
}

export function template() {
  return html`
    <h1>Keys</h1>
    <form class="bar" role="search" @submit=${submit(({prefix}) => move({prefix, key: undefined}))}>
      <label>Prefix <input name="prefix" type="search" .value=${at.prefix ?? ''} autocomplete="off" spellcheck="false"></label>
      <button>Show</button>
      ${at.revision ? nothing : html`
        <button type="button" @click=${() => {
          isNew = true;
          update();
        }}>New key</button>`}
      ${at.travel ? nothing : html`<button type="button" @click=${() => move({travel: 1})}>Time travel</button>`}
    </form>
    ${travelBar()}
    ${at.revision ? html`
      <p class="past">Viewing the past: revision ${at.revision}${time ? `, ${localTime(time)}` : ''}. This view is read-only.</p>` : nothing}
    <div class="panes">
      <div class="tree">${tree.template(at.key === undefined ? undefined : ofParameter(at.key))}</div>
      ${isNew ? newKey() : pane?.template() ?? html`<p class="empty">Select a key to see its value.</p>`}
    </div>`;
}

function newKey() {
  return html`
    <form aria-label="New key" @submit=${submit(create)}>
      <h2>New key</h2>
      <label>Key <input name="name" required .value=${at.prefix ?? ''} autocomplete="off" spellcheck="false"></label>
      ${fields()}
      <div class="bar"><button class="main">Save</button>
        <button type="button" @click=${() => {
          isNew = false;
          update();
        }}>Cancel</button></div>
    </form>`;
}
