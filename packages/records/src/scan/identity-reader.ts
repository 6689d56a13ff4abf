/** Gives each key the bytes by which it is told from others. */
import type { ParsedSchema } from '@odradek/schemas';
import type { RecordView } from '@odradek/wire/records';
import { identityDecoder, plainIdentityDecoder } from '../changes/key-identity.ts';
import type { BytesBuilder } from '../columns/builder.ts';
import { Misfit } from '../columns/misfit.ts';
import type { Decode } from '../formats/decoder.ts';
import { PartReader, UnknownSchema } from './part-reader.ts';
import type { PartShape } from './shapes.ts';

/** A key that can never be decoded is known by its bytes. One whose schema is missing is a bad record, since the schema may come back. */
export class IdentityReader extends PartReader {
  declare readonly builder: BytesBuilder;
  readonly #hasSchemas: boolean;

  constructor({ type, hasSchemaIds, schemas }: PartShape) {
    // No text begins with the byte of an id, so a topic may change from text to a schema at any time.
    super('key', { type: { kind: 'blob' }, hasSchemaIds: hasSchemaIds || type.kind === 'varchar' });
    this.needsVersions = true;
    this.#hasSchemas = schemas !== undefined;
    this.plain = plainIdentityDecoder(this.builder);
  }

  override append(record: RecordView): void {
    try {
      super.append(record);
    } catch (error) {
      if (!(error instanceof Misfit) || (this.#hasSchemas && error instanceof UnknownSchema))
        throw error;
      this.builder.appendBytes(record.bytes, record.keyStart, record.keyEnd);
    }
  }

  protected override decoderOf(schema: ParsedSchema): Decode {
    return identityDecoder(schema, this.versions, this.builder);
  }
}
