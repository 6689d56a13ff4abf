/** JSON pointers (RFC 6901), such as `/data/0/id`. */

export function valueAt(json: unknown, pointer: string): unknown {
  let value = json;
  for (const escaped of pointer.split('/').slice(1)) {
    const key = escaped.replaceAll('~1', '/').replaceAll('~0', '~');
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key)) return undefined;
    value = Reflect.get(value, key);
  }
  return value;
}
