/* The editor for values and requests. It is CodeMirror, which is loaded when the first editor opens. */

import {html, nothing} from '../lib/lit-html/lit-html.js';
import {Problem} from '../core/api.js';
import {indent, isJsonType, syntaxError} from '../core/json.js';
import {batched, update} from '../core/render.js';
import {badge, button} from './parts.js';

const ADDITIONS = ['addon/edit/matchbrackets', 'mode/javascript/javascript', 'mode/xml/xml', 'mode/yaml/yaml'];

let library = null;

function loadFile(tag, properties) {
  return new Promise((resolve, reject) => {
    const onerror = () => reject(Problem.of('The editor could not be loaded. Check that the server is reachable.'));
    // First in the head, so that the styles of the console override those of the library.
    document.head.prepend(Object.assign(document.createElement(tag), properties, {onload: resolve, onerror}));
  });
}

async function loadLibrary() {
  const script = name => loadFile('script', {src: `lib/codemirror/${name}.js`});
  const styles = loadFile('link', {rel: 'stylesheet', href: 'lib/codemirror/lib/codemirror.css'});
  await Promise.all([styles, script('lib/codemirror')]);
  await Promise.all(ADDITIONS.map(script));
}

function modeOf(contentType) {
  if (isJsonType(contentType)) {
    return 'application/json';
  }
  return /\b(yaml|xml)\b/.exec(contentType)?.[1] ?? 'text/plain';
}

export class Editor {
  #element = document.createElement('div');
  #view;
  #contentType;
  #lineEnd;
  #error = null;
  #markedLine = null;

  /** Loads the library if necessary, and creates an editor. */
  static async create(label, text, contentType) {
    library ??= loadLibrary().catch(problem => {
      library = null;
      throw problem;
    });
    await library;
    return new Editor(label, text, contentType);
  }

  constructor(label, text, contentType) {
    this.#view = window.CodeMirror(this.#element, {
      screenReaderLabel: label,
      lineNumbers: true,
      lineWrapping: true,
      matchBrackets: true,
      extraKeys: {'Tab': false, 'Shift-Tab': false}, // they move the focus, as everywhere on the page
    });
    this.text = text;
    this.contentType = contentType;
    this.#view.clearHistory();
    this.#view.on('change', batched(() => this.#validate()));
    new ResizeObserver(() => this.#view.refresh()).observe(this.#element);
  }

  get text() {
    return this.#view.getValue(this.#lineEnd);
  }

  /** Keeps the line ends of the text. If they are mixed, a carriage return is a visible character. */
  set text(text) {
    const isCrLf = text.includes('\r\n') && !/\r(?!\n)|(?<!\r)\n/.test(text);
    this.#lineEnd = isCrLf ? '\r\n' : '\n';
    this.#view.setOption('lineSeparator', !isCrLf && text.includes('\r') ? '\n' : null);
    this.#view.setValue(text);
  }

  set contentType(contentType) {
    this.#contentType = contentType;
    this.#view.setOption('mode', modeOf(contentType));
    this.#validate();
  }

  #validate() {
    this.#error = isJsonType(this.#contentType) ? syntaxError(this.text) : null;
    if (this.#markedLine) {
      this.#view.removeLineClass(this.#markedLine, 'background', 'invalid-line');
    }
    const line = this.#error?.line;
    this.#markedLine = line && this.#view.addLineClass(line - 1, 'background', 'invalid-line');
    update();
  }

  #format() {
    if (!syntaxError(this.text)) {
      this.#view.setValue(indent(this.text));
    }
  }

  #verdict() {
    if (this.#error) {
      return html`${badge('Invalid JSON', 'bad')} <span class="note">${this.#error.message}</span>`;
    }
    return isJsonType(this.#contentType) ? badge('Valid JSON', 'good') : nothing;
  }

  /** `tools` are more buttons for the bar below the text. */
  template(tools = nothing) {
    const format = button('Format', () => this.#format(), {iconName: 'format', isDisabled: this.#error !== null});
    return html`
      <div class="editor">
        ${this.#element}
        <div class="bar">
          <span class="grow" role="status">${this.#verdict()}</span>
          ${isJsonType(this.#contentType) ? format : nothing}
          ${tools}
        </div>
      </div>`;
  }
}
