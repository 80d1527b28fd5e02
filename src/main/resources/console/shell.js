/* What all views share: where the page is, what went wrong, and how it is drawn anew. */

import {Problem} from './api.js';

/** Where the page is. It follows the address, so links, back and reload work. */
export let place = read();

/** What is shown above the view until the page is at another place: `text`, and perhaps an `action` with its `label`. */
export let notice = null;

let draw = () => {};
let isDrawn = false;

function read() {
  const [view, query] = location.hash.slice(1).split('?');
  return {view, parameters: Object.fromEntries(new URLSearchParams(query))};
}

/** The address of a view; parameters that are empty are left out. */
export function link(view, parameters = {}) {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== null && value !== '');
  return `#${view}${given.length ? `?${new URLSearchParams(given)}` : ''}`;
}

export function go(view, parameters) {
  location.hash = link(view, parameters);
}

/** Draws the page anew, once, when all that runs now is done. */
export function update() {
  if (!isDrawn) {
    isDrawn = true;
    queueMicrotask(() => {
      isDrawn = false;
      draw();
    });
  }
}

/** Calls `drawPage` for each `update`, and `follow` each time that the page is at another place. */
export function start(drawPage, follow) {
  draw = drawPage;
  addEventListener('hashchange', () => {
    place = read();
    if (notice?.place !== location.hash) {
      notice = null;
    }
    follow();
    update();
  });
  follow();
  update();
}

export function notify(text, label, action) {
  notice = text && {text, label, action, place: location.hash};
  update();
}

/** Runs `work`, and shows what goes wrong. Returns its result, or undefined if it failed. */
export async function attempt(work) {
  try {
    return await work();
  } catch (error) {
    if (error.name !== 'AbortError') {
      notice = {text: error.message, code: error.body?.code, isProblem: true, place: location.hash};
      if (error.status === 401 && place.view !== 'access') {
        Object.assign(notice, {label: 'Sign in', action: () => go('access')});
      }
      if (!(error instanceof Problem)) {
        console.error(error);
      }
    }
    return undefined;
  } finally {
    update();
  }
}

/** Has a form run `work` with its fields, instead of sending them. */
export function submit(work) {
  return event => {
    event.preventDefault();
    attempt(() => work(Object.fromEntries(new FormData(event.target)), event.target));
  };
}

/** A time as people read it where the browser is. */
export function localTime(time) {
  return new Date(time).toLocaleString(undefined, {dateStyle: 'medium', timeStyle: 'medium'});
}

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

export function size(bytes) {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${(bytes / 1024 ** power).toFixed(power && bytes / 1024 ** power < 10 ? 1 : 0)} ${UNITS[power]}`;
}
