/* Values as people can read them. */

import {html, nothing} from './lib/lit-html/lit-html.js';
import {toArray, toHex, toText} from './bytes.js';
import {size} from './shell.js';

/** Of a larger value only the beginning is shown; it can be saved whole. */
const SHOWN_BYTES = 64 * 1024;

/** Pictures that browsers show. SVG is among them since a picture runs no script. */
const PICTURE = /^image\/(png|jpeg|gif|webp|avif|svg\+xml)\b/;

/** The forms that a value can be shown in, the best one first. */
export function formsOf({value, contentType = ''}) {
  const text = value.length > SHOWN_BYTES ? null : toText(value);
  const isJson = text !== null && /^\s*[[{]/.test(text) && parse(text) !== undefined;
  return [
    PICTURE.test(contentType) ? 'Image' : null,
    isJson ? 'JSON' : null,
    toText(value.slice(0, SHOWN_BYTES)) === null && text === null ? null : 'Text',
    'Hex',
  ].filter(form => form);
}

function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** A value as text, for forms other than a picture. */
export function format(value, form) {
  const shown = value.slice(0, SHOWN_BYTES);
  if (form === 'Hex') {
    return toHex(shown);
  }
  return form === 'JSON' ? indent(toText(shown)) : toText(shown);
}

const JSON_TOKEN = /"(?:\\.|[^"\\])*"|[{}[\],:]|[^\s{}[\],:"]+/g;

/** Lays out JSON as it is written: JavaScript would round large numbers, and sort some keys. */
function indent(json) {
  let text = '';
  let depth = 0;
  let last = '';
  for (const token of json.match(JSON_TOKEN)) {
    const opened = last === '{' || last === '[';
    const closes = token === '}' || token === ']';
    depth -= closes ? 1 : 0;
    if (last === ',' || opened !== closes) {
      text += last && `\n${'  '.repeat(depth)}`;
    }
    text += token === ':' ? ': ' : token;
    depth += token === '{' || token === '[' ? 1 : 0;
    last = token;
  }
  return text;
}

/** The address of a picture. A blob would have the origin of the console, also as an SVG with scripts in a tab of its own. */
function picture({value, contentType}) {
  return `data:${PICTURE.exec(contentType)[0]};base64,${btoa(value)}`;
}

/** An address from which to save a value, until the next one is asked for. */
const address = (() => {
  let value = null;
  let url = null;
  return entry => {
    if (value !== entry.value) {
      URL.revokeObjectURL(url);
      value = entry.value;
      url = URL.createObjectURL(new Blob([toArray(value)], {type: 'application/octet-stream'}));
    }
    return url;
  };
})();

/** A value in a form of `formsOf`, with a choice of the others. */
export function valueView(entry, form, choose) {
  const forms = formsOf(entry);
  const chosen = forms.includes(form) ? form : forms[0];
  return html`
    <div class="bar" role="group" aria-label="Value format">
      ${forms.map(each => html`
        <button class="quiet" aria-pressed=${each === chosen} @click=${() => choose(each)}>${each}</button>`)}
      <span class="note">${size(entry.value.length)}${entry.contentType ? `, ${entry.contentType}` : nothing}</span>
    </div>
    ${chosen === 'Image'
      ? html`<img class="value" src=${picture(entry)} alt="The value">`
      : html`<pre class="value" tabindex="0" aria-label="Value">${format(entry.value, chosen)}</pre>`}
    ${entry.value.length > SHOWN_BYTES
      ? html`<p class="note">The first ${size(SHOWN_BYTES)} are shown.
          <a href=${address(entry)} download="value">Download the whole value</a></p>`
      : nothing}`;
}
