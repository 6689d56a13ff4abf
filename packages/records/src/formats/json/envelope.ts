/** Kafka Connect's `JsonConverter` wraps a value as `{"schema": …, "payload": …}`. */
import { Buffer } from 'node:buffer';
import { Misfit } from '../../columns/misfit.ts';
import { type ConnectSchema, envelopeSchema } from '../connect/schema.ts';
import {
  CLOSE_OBJECT,
  expectEnd,
  firstMember,
  LETTER_N,
  nextMember,
  OPEN_OBJECT,
  QUOTE,
  skipColon,
  skipKey,
  skipValue,
} from './scanner.ts';

const schemaKey = Buffer.from('"schema"');
const payloadKey = Buffer.from('"payload"');

const SCHEMAS_MAX = 100;

export class Envelopes {
  /** That of the last envelope. The same text gives the same object. */
  schema: ConnectSchema | undefined;
  readonly #schemas = new Map<string, ConnectSchema | undefined>();
  /** It is most of each record, and seldom changes. */
  #lastSchema = Buffer.from('null');

  /** The position of the payload, if the JSON is an envelope. All of it has then been checked. */
  payloadOf(bytes: Buffer, start: number, end: number): number | undefined {
    if (bytes[start] !== OPEN_OBJECT) return undefined;
    const letter = bytes[start + 2];
    const isOtherKey = bytes[start + 1] === QUOTE && letter !== 0x73 && letter !== 0x70;
    return isOtherKey ? undefined : this.#search(bytes, start, end);
  }

  /** The same for bytes that need not be JSON. */
  payloadIfAny(bytes: Buffer, start: number, end: number): number | undefined {
    try {
      return this.payloadOf(bytes, start, end);
    } catch (error) {
      if (error instanceof Misfit) return undefined;
      throw error;
    }
  }

  #search(bytes: Buffer, start: number, end: number): number | undefined {
    let payload: number | undefined;
    let hasSchema = false;
    let at = firstMember(bytes, start, end, CLOSE_OBJECT);
    while (at >= 0) {
      const isSchema: boolean = !hasSchema && startsWith(bytes, at, schemaKey);
      if (!isSchema && (payload !== undefined || !startsWith(bytes, at, payloadKey)))
        return undefined;
      const value = skipColon(bytes, skipKey(bytes, at, end), end);
      const next = isSchema ? this.#skipSchema(bytes, value, end) : skipValue(bytes, value, end, 0);
      if (next === undefined) return undefined;
      if (isSchema) hasSchema = true;
      else payload = value;
      at = nextMember(bytes, next, end, CLOSE_OBJECT);
    }
    expectEnd(bytes, -at, end);
    return hasSchema ? payload : undefined;
  }

  /** `undefined` for a value that is not a schema of Connect. */
  #skipSchema(bytes: Buffer, at: number, end: number): number | undefined {
    const lastEnd = at + this.#lastSchema.length;
    if (lastEnd <= end && this.#lastSchema.compare(bytes, at, lastEnd) === 0) return lastEnd;
    const next = skipValue(bytes, at, end, 0);
    if (next > end || (bytes[at] !== LETTER_N && bytes[at] !== OPEN_OBJECT)) return undefined;
    const text = bytes.toString('utf8', at, next);
    if (!this.#schemas.has(text)) {
      const written = JSON.parse(text) as { type?: unknown } | null;
      if (written !== null && typeof written.type !== 'string') return undefined;
      if (this.#schemas.size >= SCHEMAS_MAX) this.#schemas.clear();
      this.#schemas.set(text, envelopeSchema(written));
    }
    this.schema = this.#schemas.get(text);
    this.#lastSchema = Buffer.from(bytes.subarray(at, next));
    return next;
  }
}

function startsWith(bytes: Buffer, at: number, prefix: Buffer): boolean {
  for (let index = 0; index < prefix.length; index++)
    if (bytes[at + index] !== prefix[index]) return false;
  return true;
}
