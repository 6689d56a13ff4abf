/** Turns keys and values into text: by their schema if they name one, or else by a guess. */
import { isUtf8 } from 'node:buffer';
import {
  type RegistryClient,
  RegistryError,
  RegistrySerde,
  schemaIdOf,
} from '@odradek/client/schema-registry';

export const formats = ['auto', 'text', 'integer', 'float', 'hex'] as const;
type Format = (typeof formats)[number];

export interface Decoded {
  readonly format: Exclude<Format, 'auto'> | 'schema' | 'masked';
  readonly text: string;
  readonly schemaId?: number | string;
}

type Part = 'key' | 'value';

/** Other binary data can look like an id. After this many unknown ones, no more are looked up. */
const UNKNOWN_IDS_MAX = 20;
const controlCharacter = /[^\t\n\r -\uffff]/;

export class Decoder {
  readonly #where: { readonly topic: string; readonly part: Part };
  readonly #format: Format;
  readonly #unknownIds = new Set<number | string>();
  #serde: RegistrySerde | undefined;

  constructor(registry: RegistryClient | undefined, topic: string, part: Part, format: Format) {
    this.#where = { topic, part };
    this.#format = format;
    if (format === 'auto')
      this.#serde = registry && new RegistrySerde(registry, { json: true, validate: false });
  }

  /** Only returns a promise while a schema is fetched. */
  decode(record: Parameters<typeof schemaIdOf>[0]): Decoded | null | Promise<Decoded> {
    const bytes = record[this.#where.part];
    if (bytes === null) return null;
    const serde = this.#serde;
    const schemaId = serde && schemaIdOf(record, this.#where.part);
    if (!serde || !schemaId || this.#unknownIds.has(schemaId))
      return decodeBytes(bytes, this.#format);

    const show = (value: unknown): Decoded => ({
      format: 'schema',
      text: JSON.stringify(value),
      schemaId,
    });
    const guess = (error: unknown): Decoded => {
      if (error instanceof RegistryError) {
        this.#unknownIds.add(schemaId);
        if (error.isRetriable || this.#unknownIds.size >= UNKNOWN_IDS_MAX) this.#serde = undefined;
      }
      return decodeBytes(bytes);
    };
    try {
      const value = serde.deserialize(bytes, this.#where, record);
      return value instanceof Promise ? value.then(show).catch(guess) : show(value);
    } catch (error) {
      return guess(error);
    }
  }
}

/** Bytes that do not fit the format are shown as hex. Numbers are big-endian, as Java writes them. */
export function decodeBytes(bytes: Buffer, format: Format = 'auto'): Decoded {
  if (format === 'text') return { format, text: bytes.toString() };
  if (format === 'auto' && isUtf8(bytes)) {
    const text = bytes.toString();
    if (!controlCharacter.test(text)) return { format: 'text', text };
  }
  if (format !== 'hex' && (bytes.length === 4 || bytes.length === 8)) {
    const isLong = bytes.length === 8;
    const float = isLong ? bytes.readDoubleBE() : bytes.readFloatBE();
    // As integers, the bits of everyday doubles are beyond 10^18.
    const isEveryday = isLong && Math.abs(float) > 1e-9 && Math.abs(float) < 1e15;
    if (format === 'float' || (format === 'auto' && isEveryday))
      return { format: 'float', text: String(float) };
    return {
      format: 'integer',
      text: String(isLong ? bytes.readBigInt64BE() : bytes.readInt32BE()),
    };
  }
  return { format: 'hex', text: bytes.toString('hex') };
}
