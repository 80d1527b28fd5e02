/* Keeps the values of secret keys out of the page until the user asks for them. */

import {html} from '../lib/lit-html/lit-html.js';
import {AsyncDirective, directive} from '../lib/lit-html/async-directive.js';
import {isSecret} from '../core/session.js';
import {button} from './parts.js';

/** Draws itself again, so that it also works in a dialog. */
class Mask extends AsyncDirective {
  #subject;
  #isRevealed = false;

  render(subject, label, view) {
    this.#isRevealed &&= subject === this.#subject;
    this.#subject = subject;
    const toggle = () => {
      this.#isRevealed = !this.#isRevealed;
      this.setValue(this.render(subject, label, view));
    };
    return html`
      <div class="bar secret">
        <span class="note grow">${label}</span>
        ${button(this.#isRevealed ? 'Hide' : 'Reveal', toggle, {iconName: 'lock'})}
      </div>
      ${this.#isRevealed ? view() : null}`;
  }
}

/** Shows a `label` in place of what `view` returns. Another `subject` is hidden again. */
export const mask = directive(Mask);

/** Shows the `view` of an `entry`, behind a mask if its key is secret. */
export const maskedValue = (key, entry, view) => isSecret(key) ? mask(entry, 'This value is secret.', view) : view();
