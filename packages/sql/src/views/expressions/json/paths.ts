/** Finds a part of a document by a JSONPath such as `$.a[0]`, by a JSON Pointer (RFC 6901), or by a key. */
import { refusal } from '../errors.ts';
import { bytesOf } from '../text/utf8.ts';
import { isArray, isObject, type Json } from './document.ts';

/** The step of a pointer is a key for an object, and may be an index for an array. */
interface Step {
  readonly key?: string | undefined;
  /** A negative one counts from the end. */
  readonly index?: number | undefined;
}

type Path = readonly Step[];

export function pathOf(text: string): Path {
  const bytes = bytesOf(text);
  if (bytes === '') return [];
  if (bytes.startsWith('/')) return bytes.split('/').slice(1).map(stepOfPointer);
  if (/^[^$"\\*][^"\\]*$/.test(bytes)) return [{ key: bytes }];
  const steps = [
    ...bytes
      .slice(1)
      .matchAll(/\.([^.["*][^.[]*)|\."([^"\\]+)"|\[(?:#?(-[1-9]\d{0,8})|(\d{1,9}))\]/gy),
  ];
  if (
    !bytes.startsWith('$') ||
    steps.reduce((size, [step]) => size + step.length, 1) !== bytes.length
  )
    throw refusal(`The JSON path ${text}`, 'Use only keys and indexes, as in $.items[0].name.');
  return steps.map(([, bare, quoted, fromEnd, index = fromEnd]) =>
    index === undefined ? { key: bare ?? quoted } : { index: Number(index) },
  );
}

export function partAt(json: Json, path: Path): Json | undefined {
  let part: Json | undefined = json;
  for (const { key, index } of path) {
    if (isArray(part) && index !== undefined) part = part.at(index);
    else if (isObject(part) && key !== undefined) part = part.values[part.keys.indexOf(key)];
    else return undefined;
  }
  return part;
}

function stepOfPointer(token: string): Step {
  return {
    key: /~(?![01])/.test(token) ? undefined : token.replaceAll('~1', '/').replaceAll('~0', '~'),
    index: /^(0|[1-9]\d*)$/.test(token) ? Number(token) : undefined,
  };
}
