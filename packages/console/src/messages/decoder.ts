/** Turns keys and values into text: by their schema if they name one, or else by a guess. */

import { isUtf8 } from 'node:buffer';
import {
  type RegistryClient,
  RegistryError,
  RegistrySerde,
  type schemaIdOf,
} from '@odradek/client/schema-registry';
import { type Detected, SchemaDetector } from '@odradek/records/detection';
import { isEverydayDouble } from '@odradek/records/plain-bytes';
import { stringifyExactly } from '@odradek/schemas';

export const formats = ['auto', 'text', 'integer', 'float', 'hex'] as const;
type Format = (typeof formats)[number];

export interface Decoded {
  /** `utf-8` is text with control characters. */
  readonly format: Exclude<Format, 'auto'> | 'utf-8' | 'latin-1' | 'schema' | 'masked';
  readonly text: string;
  readonly schemaId?: number | string;
}

type Part = 'key' | 'value';
type Stored = Parameters<typeof schemaIdOf>[0];

/** Other binary data can look like an id. After this many unknown ones, no more are looked up. */
const UNKNOWN_IDS_MAX = 20;
const controlCharacter = /[^\t\n\r -\uffff]/;
/** Of the control characters, only those of FIX and of colors pass, or random bytes would too. */
// oxlint-disable-next-line no-control-regex
const latin1Text = /^[\x01\x1b\t\n\r -~\xa0-\xff]*$/;
const SAMPLE_LENGTH = 1024;

export class Decoder {
  /** Set if the registry failed. No more schemas are looked up then. */
  outage: string | undefined;
  /** Set if binary data seems to name a schema, but could not be read with it. */
  doubt: string | undefined;
  readonly #where: { readonly topic: string; readonly part: Part };
  readonly #format: Format;
  readonly #unknownIds = new Set<number | string>();
  readonly #detector: SchemaDetector;
  #serde: RegistrySerde | undefined;

  constructor(registry: RegistryClient | undefined, topic: string, part: Part, format: Format) {
    this.#where = { topic, part };
    this.#format = format;
    this.#detector = new SchemaDetector(registry, topic, part);
    this.#serde =
      registry && new RegistrySerde(registry, { json: true, exact: true, validate: false });
  }

  /** Only returns a promise while a schema is fetched. */
  decode(record: Stored): Decoded | null | Promise<Decoded> {
    const bytes = record[this.#where.part];
    if (bytes === null) return null;
    if (this.#format !== 'auto' || this.outage) return decodeBytes(bytes, this.#format);
    const detected = this.#detector.detect(record);
    if (!(detected instanceof Promise)) return this.#decodeAs(detected, record, bytes);
    return detected.then(
      (found) => this.#decodeAs(found, record, bytes),
      (error: unknown) => {
        this.#noteOutage(error instanceof Error ? error.message : String(error));
        return { format: 'hex', text: bytes.toString('hex') };
      },
    );
  }

  #noteOutage(reason: string): void {
    this.outage = `The ${this.#where.part}s that have a schema were not decoded, so their fields were not searched: ${reason}`;
  }

  #decodeAs(detected: Detected, record: Stored, bytes: Buffer): Decoded | Promise<Decoded> {
    const { part } = this.#where;
    // Without a registry, the page says which guess it shows, and offers the others.
    if (detected === 'plain' || (detected === 'unsure' && this.#serde === undefined))
      return decodeBytes(bytes);
    if (detected === 'unsure') return decodeBytes(bytes, 'hex');
    const { schemaId } = detected;
    const guess = (reason: string): Decoded => {
      const guessed = decodeBytes(bytes);
      if (guessed.format === 'hex' && this.outage === undefined)
        this.doubt ??= `Some ${part}s seem to have the schema ${schemaId}, but were not decoded: ${reason}`;
      return guessed;
    };
    if (this.#serde === undefined) return guess('this console has no schema registry.');
    if (this.#unknownIds.has(schemaId) || this.#unknownIds.size >= UNKNOWN_IDS_MAX)
      return guess('the registry does not know it.');

    const show = (value: unknown): Decoded => ({
      format: 'schema',
      text: stringifyExactly(value),
      schemaId,
    });
    const fail = (error: unknown): Decoded => {
      const reason = error instanceof Error ? error.message : String(error);
      if (
        error instanceof RegistryError &&
        (error.isRetriable || [401, 403].includes(error.status))
      )
        this.#noteOutage(reason);
      else if (error instanceof RegistryError) this.#unknownIds.add(schemaId);
      // Other errors can quote the record, which may have masked fields.
      return guess(error instanceof RegistryError ? reason : 'they cannot be read with it.');
    };
    try {
      const value = this.#serde.deserialize(bytes, this.#where, record);
      return value instanceof Promise ? value.then(show).catch(fail) : show(value);
    } catch (error) {
      return fail(error);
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
    if (format === 'float' || (format === 'auto' && isEverydayDouble(bytes)))
      return { format: 'float', text: Object.is(float, -0) ? '-0.0' : String(float) };
    return {
      format: 'integer',
      text: String(isLong ? bytes.readBigInt64BE() : bytes.readInt32BE()),
    };
  }
  return (
    (format === 'auto' && unusualText(bytes)) || { format: 'hex', text: bytes.toString('hex') }
  );
}

/** Text with control characters, or in Latin-1, if those are at most a quarter of it. */
function unusualText(bytes: Buffer): Decoded | undefined {
  if (bytes.includes(0)) return undefined;
  const isLatin1 = !isUtf8(bytes);
  const text = bytes.toString(isLatin1 ? 'latin1' : 'utf8');
  if (isLatin1 && !latin1Text.test(text)) return undefined;
  const sample = text.slice(0, SAMPLE_LENGTH);
  const unusual = sample.replaceAll(isLatin1 ? /[\t\n\r -~]/g : /[\t\n\r -\uffff]/g, '');
  if (unusual.length * 4 > sample.length) return undefined;
  return { format: isLatin1 ? 'latin-1' : 'utf-8', text };
}
