/** Names of Avro's types, fields and symbols. */
import { SchemaError } from '../../model/schema-error.ts';

/** The specification has Latin letters alone; Java's library, and so Confluent's registry, has all. */
const simpleName = /^[\p{L}_][\p{L}\p{Nd}_]*$/u;

/** Throws a `SchemaError` if this is none. */
export function simple(name: unknown, path: string): string {
  if (typeof name === 'string' && simpleName.test(name)) return name;
  throw new SchemaError(
    path,
    `${JSON.stringify(name) ?? 'nothing'} is no name: letters, digits and _, a letter or _ first`,
  );
}

/** Adds the namespace to a name that has none. A leading dot stands for the empty namespace. */
export function qualified(name: string, namespace: string): string {
  if (name.lastIndexOf('.') === 0) return name.slice(1);
  return name.includes('.') || namespace === '' ? name : `${namespace}.${name}`;
}

export function namespaceOf(fullName: string): string {
  return fullName.slice(0, Math.max(0, fullName.lastIndexOf('.')));
}

export function withoutNamespace(fullName: string): string {
  return fullName.slice(fullName.lastIndexOf('.') + 1);
}
