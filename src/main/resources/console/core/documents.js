/* Finds the mistakes in JSON and YAML before they are written. */

import {toText} from './bytes.js';
import {isJsonType, syntaxError, tokenize} from './json.js';

const YAML_TYPE = /^[^;]*[/+-]ya?ml\s*(;|$)/i;

/** Returns null, or the `syntax` that the content type or the key names and a `message` with the line. */
export async function mistakeIn(key, {value, contentType}) {
  const text = toText(value) ?? '\0';
  if (isJsonType(contentType) || (/\.json$/i.test(key) && !YAML_TYPE.test(contentType))) {
    const message = jsonMistake(text);
    return message && {syntax: 'JSON', message};
  }
  const message = YAML_TYPE.test(contentType) || /\.ya?ml$/i.test(key) ? await yamlMistake(text) : null;
  return message && {syntax: 'YAML', message};
}

function jsonMistake(text) {
  const error = syntaxError(text);
  if (!error) {
    return duplicateName(text);
  }
  return error.line ? error.message : `Line ${firstBadLine(text.split('\n'))} has a syntax error.`;
}

/** A browser names no line for an unexpected token. Finds the shortest beginning of the text that has such a token. */
function firstBadLine(lines) {
  let [low, high] = [1, lines.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    const isBad = /^Unexpected token|is not valid JSON/.test(syntaxError(lines.slice(0, middle).join('\n'))?.message);
    [low, high] = isBad ? [low, middle] : [middle + 1, high];
  }
  return low;
}

function duplicateName(json) {
  const objects = [];
  let [line, last] = [1, null];
  for (const token of tokenize(json)) {
    if (token === '{') {
      objects.push(new Set());
    } else if (token === '}') {
      objects.pop();
    } else if (token === ':' && objects.at(-1).has(JSON.parse(last))) {
      return `Line ${line} has a duplicate key.`;
    } else if (token === ':') {
      objects.at(-1).add(JSON.parse(last));
    }
    line += token.split('\n').length - 1;
    last = token.trim() || last;
  }
  return null;
}

async function yamlMistake(text) {
  const {DEFAULT_SCHEMA, loadAll, Type} = await import('../lib/js-yaml/dist/js-yaml.mjs');
  const anyTag = ['scalar', 'sequence', 'mapping'].map(kind => new Type('', {kind, multi: true}));
  try {
    loadAll(text, null, {schema: DEFAULT_SCHEMA.extend(anyTag)});
    return null;
  } catch ({reason, mark}) {
    return `Line ${(mark?.line ?? 0) + 1}: ${reason}.`;
  }
}
