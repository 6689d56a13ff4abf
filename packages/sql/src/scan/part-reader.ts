/** Decodes the keys or the values of a topic into one builder, each with the schema that it names. */
import { schemaIdOf } from '@odradek/client/schema-registry';
import type { ParsedSchema } from '@odradek/schemas';
import type { RecordView } from '@odradek/wire/records';
import type { Builder } from '../columns/builder.ts';
import { Misfit } from '../columns/misfit.ts';
import { type Decode, decoderOf } from '../formats/decoder.ts';
import type { PartShape } from './table.ts';
import { ID_BYTES, payloadStart, type RecordPart, type SchemaId } from './writers.ts';

/** Thrown to leave the decoding loop, which cannot wait for the registry. */
export class MissingSchema extends Error {
  readonly reader: PartReader;
  readonly id: SchemaId;

  constructor(reader: PartReader, id: SchemaId) {
    super(`the schema ${id} is not loaded`);
    this.reader = reader;
    this.id = id;
  }
}

/** Bad records can name any number of ids. */
const DECODERS_MAX = 10_000;

export class PartReader {
  readonly part: RecordPart;
  readonly #shape: PartShape;
  readonly #target: Builder;
  readonly #plain: Decode;
  readonly #decoders = new Map<SchemaId, Decode>();
  /** Decodes bytes that may begin with an id. */
  readonly #decode: Decode;
  #record: RecordView | undefined;

  constructor(part: RecordPart, shape: PartShape, target: Builder) {
    this.part = part;
    this.#shape = shape;
    this.#target = target;
    this.#plain = decoderOf(undefined, target, shape.hints);
    this.#decode = shape.hasSchemaIds ? this.#decodeById.bind(this) : this.#plain;
  }

  /** Appends one value. Throws `Misfit` or `MissingSchema`. */
  read(record: RecordView): void {
    this.#record = record;
    if (this.part === 'key' ? !record.hasKey : !record.hasValue) this.#target.appendNull();
    else if (this.part === 'key') record.readKey(this.#decode);
    else record.readValue(this.#decode);
  }

  /** `schema` is `undefined` if it cannot be had, and `reason` says why. */
  addSchema(id: SchemaId, schema: ParsedSchema | undefined, reason: string): void {
    if (this.#decoders.size >= DECODERS_MAX) this.#decoders.clear();
    const refuse = (): never => {
      throw new Misfit(`it names the schema ${id}, ${reason}`);
    };
    this.#decoders.set(id, schema ? decoderOf(schema, this.#target, this.#shape.hints) : refuse);
  }

  #decodeById(bytes: Buffer, start: number, end: number): void {
    const record = this.#record;
    if (bytes[start] === 0 && end - start >= ID_BYTES && record?.headerCount === 0)
      return this.#decoderFor(bytes.readInt32BE(start + 1))(bytes, start + ID_BYTES, end);
    // The id may also be a GUID, or in a header.
    const isUnusual = record !== undefined && (record.headerCount > 0 || bytes[start] === 1);
    const id = isUnusual ? schemaIdOf(record, this.part) : undefined;
    if (record === undefined || id === undefined) return this.#plain(bytes, start, end);
    this.#decoderFor(id)(bytes, start + payloadStart(record, this.part), end);
  }

  #decoderFor(id: SchemaId): Decode {
    const decode = this.#decoders.get(id);
    if (decode === undefined) throw new MissingSchema(this, id);
    return decode;
  }
}
