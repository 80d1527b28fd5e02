/* The message in the corner of the page, which tells how an action ended. */

import {html, nothing} from '../lib/lit-html/lit-html.js';
import {Problem} from '../core/api.js';
import {update} from '../core/render.js';
import {icon} from './icons.js';
import {button, iconButton} from './parts.js';

/** It is shown until the page has another address. */
let notice = null;

function show(next) {
  notice = next && {...next, hash: location.hash};
  update();
}

addEventListener('hashchange', () => {
  if (notice?.hash !== location.hash) {
    show(null);
  }
});

// A plain confirmation has been read by the time of the next click.
addEventListener('pointerdown', event => {
  if (notice && !notice.isProblem && !notice.action && !event.target.closest('.notice')) {
    show(null);
  }
});

/** Reports a success. `action` has a `label` and a function to `run`. */
export function notify(text, action) {
  show({text, action});
}

export function warn(text, action) {
  show({text, action, isProblem: true});
}

/** Runs `work`, reports its failure, and draws the page. */
export async function attempt(work) {
  try {
    await work();
  } catch (error) {
    if (error.name !== 'AbortError' && error.status !== 401) {
      show({text: error.message, code: error.code, isProblem: true});
    }
    if (!(error instanceof Problem) && error.name !== 'AbortError') {
      console.error(error);
    }
  } finally {
    update();
  }
}

/** Runs `work` unless it is still running for this control, as after a double click. */
async function attemptOnce(control, work) {
  if (control.ariaBusy !== 'true') {
    control.ariaBusy = 'true';
    await attempt(work);
    control.ariaBusy = null;
  }
}

/** Returns a click handler that attempts `work`. */
export const acting = work => event => attemptOnce(event.currentTarget, work);

/** Returns a submit handler that attempts `work` with the fields of the form, and the form. */
export function submitting(work) {
  return event => {
    event.preventDefault();
    const form = event.target;
    attemptOnce(form, () => work(Object.fromEntries(new FormData(form)), form));
  };
}

function message({text, code, action, isProblem}) {
  const act = () => {
    show(null);
    attempt(action.run);
  };
  return html`
    <div class="notice ${isProblem ? 'bad' : 'good'}">
      ${icon(isProblem ? 'warning' : 'check')}
      <p>${text} ${code ? html`<code>${code}</code>` : nothing}</p>
      ${action ? button(action.label, act) : nothing}
      ${iconButton('Close this message', 'close', () => show(null))}
    </div>`;
}

export function noticeView() {
  return html`<div role="status">${notice ? message(notice) : nothing}</div>`;
}
