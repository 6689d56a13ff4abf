/** Turns the texts of a schema into identifiers, keys and comments, so that none becomes code. */

/** Names that generated files use for other things. */
const reserved = [
  'Array',
  'Date',
  'Object',
  'Record',
  'Uint8Array',
  'RegistryClient',
  'RegistrySerde',
  'RegistrySerdeOptions',
];

export class Identifiers {
  readonly #taken = new Set(reserved);

  /** A new name in PascalCase that is also free with the suffix `Input`. */
  take(text: string): string {
    const base = pascalCase(text);
    let name = base;
    for (let number = 2; this.#taken.has(name) || this.#taken.has(`${name}Input`); number++)
      name = `${base}${number}`;
    this.#taken.add(name).add(`${name}Input`);
    return name;
  }
}

function pascalCase(text: string): string {
  const name = (text.match(/[A-Za-z\d]+/g) ?? [])
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join('');
  return /^[A-Z]/.test(name) ? name : `Type${name}`;
}

export function propertyKey(key: string): string {
  if (key === '__proto__') return `["${key}"]`;
  return /^[A-Za-z_$][\w$]*$/.test(key) ? key : JSON.stringify(key);
}

export function docComment(doc: unknown): string {
  if (typeof doc !== 'string' || doc.trim() === '') return '';
  return `/** ${doc.trim().replace(/\s+/g, ' ').replaceAll('*/', '*\\/')} */\n`;
}
