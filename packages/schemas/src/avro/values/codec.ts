/** Puts Avro's encoder, decoder and JSON conversion together. */
import { noBytes } from '../../model/bytes.ts';
import type { Codec } from '../../model/codec.ts';
import { output } from '../../model/output.ts';
import { asValueError, mismatch } from '../../model/value-error.ts';
import type { AvroDocument, AvroSchema, RecordField } from '../schema/schema.ts';
import { conversionOf } from './conversions.ts';
import { Decoders } from './decoder.ts';
import { Encoders } from './encoder.ts';
import { Input } from './input.ts';
import { defaultOf, JsonReader, toJson } from './json-values.ts';
import { lastEncoded } from './last-encoded.ts';
import { valueTypeOf } from './value-type.ts';

export function avroCodec(
  document: AvroDocument,
  writer: AvroSchema,
  onSkipped?: (field: string) => void,
): Codec {
  const { root } = document;
  // Confluent's serializers write a top-level `bytes` value without its length.
  const write =
    root.type === 'bytes'
      ? (value: unknown) => writeUnsized(root, value)
      : new Encoders(document).of(root);
  const read =
    writer.type === 'bytes'
      ? (input: Input) => readUnsized(root, input)
      : new Decoders(document, onSkipped).of(root, writer);
  return {
    name: root.type === 'record' ? root.name : undefined,
    messageIndexes: noBytes,
    encode: (value, prefix = noBytes) => {
      lastEncoded.document = document;
      lastEncoded.wholeValue = value;
      try {
        output.begin(prefix);
        write(value);
        return output.end();
      } catch (error) {
        lastEncoded.wholeValue = undefined;
        throw asValueError(error);
      }
    },
    decode: (bytes, start = 0) => {
      try {
        const input = new Input(bytes, start);
        const value = read(input);
        input.expectEnd();
        return value;
      } catch (error) {
        throw asValueError(error);
      }
    },
    toJson: (value, style = 'plain') => toJson(root, value, style),
    fromJson: (json, style = 'plain') => {
      try {
        return new JsonReader(document, style).value(root, json);
      } catch (error) {
        throw asValueError(error);
      }
    },
    valueType: () => valueTypeOf(document),
  };
}

export function encodedDefault(document: AvroDocument, field: RecordField): Buffer | undefined {
  if (field.default === undefined) return undefined;
  try {
    const value = defaultOf(document, field);
    output.begin(noBytes);
    new Encoders(document).of(field.schema)(value);
    return output.end();
  } catch (error) {
    // Registries have old schemas whose defaults were never checked. Other errors are thrown again.
    asValueError(error);
    return undefined;
  }
}

function writeUnsized(schema: AvroSchema, value: unknown): void {
  const raw = conversionOf(schema)?.toRaw(value) ?? value;
  if (!(raw instanceof Uint8Array)) throw mismatch('bytes', value);
  output.raw(raw);
}

function readUnsized(schema: AvroSchema, input: Input): unknown {
  const raw = Buffer.from(input.bytes.subarray(input.take(input.bytes.length - input.position)));
  return schema.type === 'string' ? raw.toString() : (conversionOf(schema)?.fromRaw(raw) ?? raw);
}
