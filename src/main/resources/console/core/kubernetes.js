/*
 * Reads a value that kube-apiserver has stored in Protocol Buffers, without the schemas of Kubernetes. The envelope is
 * that of "Kubernetes API Concepts", section "Protobuf encoding"; the first field of every object is its metadata.
 */

import {toLine, toText} from './bytes.js';

const MAGIC = 'k8s\0';
const ENCRYPTED = /^k8s:enc:(\w+:v\d+:[ -9;-~]{1,200}):/;
const MAX_DEPTH = 16;
const TEXT = /^\P{Cc}[\P{Cc}\t\r\n]*$/u;

/** Returns the kind, the namespace and the name of the object; null for any other value. */
export const kubernetesTitle = value => read(value)?.title ?? null;

/** Returns the title, and then the strings of the object, one on a line; null for any other value. */
export function kubernetesText(value) {
  const {title, kind, object} = read(value) ?? {};
  if (!title) {
    return null;
  }
  const texts = kind === 'Secret' ? [] : object.filter(field => field.number !== 1).flatMap(field => textsOf(field, 0));
  return `${[title, ...texts].join('\n')}\n`;
}

function read(value) {
  const [, encryption] = ENCRYPTED.exec(value) ?? [];
  if (encryption) {
    return {title: `Encrypted with ${encryption}`, object: []};
  }
  const envelope = value.startsWith(MAGIC) ? fieldsOf(value.slice(MAGIC.length)) : [];
  const kind = content(fieldsOf(content(envelope, 1)), 2);
  const object = fieldsOf(content(envelope, 2));
  const metadata = fieldsOf(content(object, 1));
  const name = [content(metadata, 3), content(metadata, 1)].filter(Boolean).join('/');
  return kind ? {title: toLine(`${kind} ${name}`.trim()), kind, object} : null;
}

const content = (fields, number) => fields.find(field => field.number === number)?.bytes ?? '';

/** Without a schema, a string is told from a message by its characters. */
function textsOf({bytes}, depth) {
  const text = toText(bytes);
  if (text !== null && TEXT.test(text)) {
    return [`  ${text}`];
  }
  return depth === MAX_DEPTH ? [] : fieldsOf(bytes).flatMap(inner => textsOf(inner, depth + 1));
}

/** Returns the fields that have a length; none if the bytes are no message. */
function fieldsOf(message) {
  const fields = [];
  let at = 0;
  const varint = () => {
    for (let value = 0, factor = 1; at < message.length; factor *= 128) {
      const byte = message.charCodeAt(at++);
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) {
        return value;
      }
    }
    return NaN;
  };
  while (at < message.length) {
    const [tag, length] = [varint(), varint()];
    if (tag % 8 === 2 && at + length <= message.length) {
      fields.push({number: Math.floor(tag / 8), bytes: message.slice(at, at + length)});
      at += length;
    } else if (tag % 8 !== 0) {
      return [];
    }
  }
  return fields;
}
