/* Questions that must be answered before something is destroyed. */

import {html, render} from '../lib/lit-html/lit-html.js';

/**
 * Opens a modal dialog. Resolves to the fields of `body` if the user chooses `confirm`, and otherwise to null.
 * `kind` is that of the confirming button; with `primary`, the first field has the focus instead of `cancel`.
 */
export function ask({title, body, confirm, cancel = 'Cancel', kind = 'destructive', isWide = false}) {
  const dialog = document.createElement('dialog');
  dialog.setAttribute('aria-label', title);
  dialog.classList.toggle('wide', isWide);
  render(html`
    <form method="dialog">
      <h2>${title}</h2>
      <div class="dialog-body">${body}</div>
      <div class="bar">
        <button type="button" autofocus @click=${() => dialog.close()}>${cancel}</button>
        <button class=${kind} value="confirmed">${confirm}</button>
      </div>
    </form>`, dialog);
  document.body.append(dialog);
  dialog.showModal();
  if (kind === 'primary') {
    dialog.querySelector('input')?.focus();
  }
  return new Promise(resolve => dialog.addEventListener('close', () => {
    const fields = Object.fromEntries(new FormData(dialog.querySelector('form')));
    dialog.remove();
    resolve(dialog.returnValue === 'confirmed' ? fields : null);
  }));
}

export async function confirmDiscard() {
  const body = html`<p>Your changes have not been saved.</p>`;
  return await ask({title: 'Discard your changes?', body, confirm: 'Discard', cancel: 'Keep editing'}) !== null;
}
