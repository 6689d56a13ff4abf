/** Avro's object container files: a header with the schema, then blocks of values between sync markers. */
import { randomBytes } from 'node:crypto';
import { deflateRawSync, inflateRawSync, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { asBuffer, bySchema, DataError } from '@odradek/connect';
import { loadFormat } from '@odradek/schemas';
import { avroReader } from '../../registry/avro-reader.ts';
import { avroWriter } from '../../registry/avro-writer.ts';
import { OBJECT_BYTES_MAX, type ObjectFormat } from './format.ts';

const magic = Buffer.from('Obj\u0001');
const SYNC_BYTES = 16;
const BLOCK_VALUES = 1000;
const limit = { maxOutputLength: OBJECT_BYTES_MAX };

type Compression = Record<'pack' | 'unpack', (bytes: Buffer) => Buffer>;

const compressions = new Map<string, Compression>([
  ['null', { pack: (bytes) => bytes, unpack: (bytes) => bytes }],
  ['deflate', { pack: deflateRawSync, unpack: (bytes) => inflateRawSync(bytes, limit) }],
  ['zstandard', { pack: zstdCompressSync, unpack: (bytes) => zstdDecompressSync(bytes, limit) }],
]);

export async function avroFile(): Promise<ObjectFormat> {
  const avro = await loadFormat('AVRO');
  const long = avro.parse('"long"').codec();
  const header = avro.parse('{"type":"map","values":"bytes"}').codec();
  const block = avro
    .parse(
      '{"type":"record","name":"Block","fields":[{"name":"count","type":"long"},{"name":"data","type":"bytes"}]}',
    )
    .codec();
  const writerOf = bySchema((schema) => {
    const writer = avroWriter(schema);
    return { ...writer, codec: avro.parse(writer.text).codec() };
  });

  return {
    create(schema, compression) {
      if (schema === undefined)
        throw new DataError(
          'Avro needs a value with a schema: use JsonFormat, or a converter that has schemas',
        );
      const { text, convert, codec } = writerOf(schema);
      const values: Buffer[] = [];
      return {
        add(value) {
          const bytes = codec.encode(convert(value));
          values.push(bytes);
          return bytes.length;
        },
        async finish() {
          const sync = randomBytes(SYNC_BYTES);
          const parts = [
            header.encode(
              { 'avro.schema': Buffer.from(text), 'avro.codec': Buffer.from(compression) },
              magic,
            ),
            sync,
          ];
          for (let start = 0; start < values.length; start += BLOCK_VALUES) {
            const some = values.slice(start, start + BLOCK_VALUES);
            parts.push(
              block.encode({
                count: some.length,
                data: compressionOf(compression).pack(Buffer.concat(some)),
              }),
              sync,
            );
          }
          return Buffer.concat(parts);
        },
      };
    },

    async read(bytes) {
      const [head, ...blocks] = betweenMarkers(bytes);
      if (head?.indexOf(magic) !== 0) throw new DataError('this is not an Avro file');
      const metadata = header.decode(head, magic.length) as Record<string, Uint8Array>;
      const textOf = (name: string): string => Buffer.from(metadata[name] ?? 'null').toString();
      const { unpack } = compressionOf(textOf('avro.codec'));
      const { schema, convert } = avroReader(textOf('avro.schema'));
      // A count, the values and a zero are the encoding of an array.
      const array = avro.parse(`{"type":"array","items":${textOf('avro.schema')}}`).codec();
      const values = blocks.values().flatMap((each) => {
        const { count, data } = block.decode(each) as { count: number; data: Uint8Array };
        return count === 0
          ? []
          : (array.decode(
              Buffer.concat([long.encode(count), unpack(asBuffer(data)), Buffer.of(0)]),
            ) as unknown[]);
      });
      return { schema, values: values.map((value) => convert(value)) };
    },
  };
}

function* betweenMarkers(bytes: Buffer): Generator<Buffer> {
  const sync = bytes.subarray(-SYNC_BYTES);
  for (let start = 0, end = bytes.indexOf(sync); end > 0; end = bytes.indexOf(sync, start)) {
    yield bytes.subarray(start, end);
    start = end + SYNC_BYTES;
  }
}

function compressionOf(name: string): Compression {
  const found = compressions.get(name);
  if (found === undefined) throw new DataError(`the Avro codec ${name} is not supported`);
  return found;
}
