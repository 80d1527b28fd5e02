/* JSON as it is written. `JSON.parse` alone would round large numbers, and reorder some members. */

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s{}[\],:"]+|\s+/g;
const MAX_INDENT = 40;

const opens = token => token === '{' || token === '[';
const closes = token => token === '}' || token === ']';

export const isJsonType = contentType => /^[^;]*[/+]json\s*(;|$)/i.test(contentType ?? '');

/** Returns null for valid JSON, and otherwise the `message` of the browser with its `line`, if it names one. */
export function syntaxError(text) {
  try {
    JSON.parse(text);
    return null;
  } catch ({message}) {
    const line = /line (\d+) column/.exec(message)?.[1];
    return {message, line: line && Number(line)};
  }
}

/** Whether a text is a JSON object or array. */
export const isStructured = text => /^\s*[[{]/.test(text) && !syntaxError(text);

/** Splits valid JSON into tokens, white space included. */
export const tokenize = json => json.match(TOKEN) ?? [];

const significantTokens = json => tokenize(json).filter(token => token.trim());

/** Lays out valid JSON with a line for each member. */
export function indent(json) {
  let text = '';
  let depth = 0;
  let last = null;
  for (const token of significantTokens(json)) {
    depth -= closes(token) ? 1 : 0;
    if (last === ',' || opens(last) !== closes(token)) {
      text += `\n${'  '.repeat(Math.min(depth, MAX_INDENT))}`;
    }
    text += token === ':' ? ': ' : token;
    depth += opens(token) ? 1 : 0;
    last = token;
  }
  return text;
}

/**
 * Parses valid JSON into a tree: a `Map` for an object, an array for an array, and the source text for a scalar.
 * Throws if an object has a name twice.
 */
export function parseTree(json) {
  const tokens = significantTokens(json).filter(token => token !== ',' && token !== ':');
  let next = 0;
  const readNode = () => {
    const token = tokens[next++];
    if (!opens(token)) {
      return token;
    }
    const members = [];
    while (!closes(tokens[next])) {
      members.push(token === '{' ? [JSON.parse(tokens[next++]), readNode()] : readNode());
    }
    next++;
    return token === '{' ? toMap(members) : members;
  };
  return readNode();
}

function toMap(members) {
  const map = new Map(members);
  if (map.size < members.length) {
    throw new RangeError('An object has a name twice.');
  }
  return map;
}

/** Writes a tree of `parseTree` on one line. Members are sorted, so that equal trees have equal texts. */
export function writeTree(node) {
  if (node instanceof Map) {
    const members = [...node].map(([name, value]) => `${JSON.stringify(name)}: ${writeTree(value)}`);
    return `{${members.sort().join(', ')}}`;
  }
  return Array.isArray(node) ? `[${node.map(writeTree).join(', ')}]` : node;
}

/** Parses JSON so that `JSON.stringify` writes its numbers as they were. Older browsers round large ones. */
export function parseExactly(json) {
  const keepDigits = (_, value, {source}) =>
    typeof value === 'number' && String(value) !== source ? JSON.rawJSON(source) : value;
  return JSON.parse(json, JSON.rawJSON && keepDigits);
}
