/** Avro's object container files: a header with the schema, then blocks of values between sync markers. */
import { deflateRawSync, inflateRawSync, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { loadFormat } from './load-format.ts';

export class ContainerError extends Error {}

export interface Container {
  /** The text of the writer's schema. */
  readonly schema: string;
  /** Decodes block by block. The schema must have the same encoding as the writer's. */
  values(schema: string): IteratorObject<unknown>;
}

export interface ContainerParts {
  readonly schema: string;
  readonly compression: string;
  readonly metadata?: Readonly<Record<string, string>>;
  /** 16 random bytes. */
  readonly sync: Buffer;
}

export interface Containers {
  write(parts: ContainerParts, encodedValues: readonly Buffer[]): Buffer;
  /** `bytesMax` limits each decompressed block. */
  read(bytes: Buffer, bytesMax: number): Container;
}

interface Compression {
  pack(bytes: Buffer): Buffer;
  unpack(bytes: Uint8Array, limit: { maxOutputLength: number }): Uint8Array;
}

const magic = Buffer.from('Obj\u0001');
const SYNC_BYTES = 16;
const BLOCK_VALUES = 1000;

const compressions = new Map<string, Compression>([
  ['null', { pack: (bytes) => bytes, unpack: (bytes) => bytes }],
  ['deflate', { pack: deflateRawSync, unpack: inflateRawSync }],
  ['zstandard', { pack: zstdCompressSync, unpack: zstdDecompressSync }],
]);

export async function avroContainers(): Promise<Containers> {
  const avro = await loadFormat('AVRO');
  const long = avro.parse('"long"').codec();
  const header = avro.parse('{"type":"map","values":"bytes"}').codec();
  const block = avro
    .parse(
      '{"type":"record","name":"Block","fields":[{"name":"count","type":"long"},{"name":"data","type":"bytes"}]}',
    )
    .codec();
  // Files of one kind follow each other, and to compile their schema takes longer than to read one.
  const arrays = new Map<string, typeof block>();
  const arrayOf = (schema: string): typeof block => {
    if (arrays.size > 16) arrays.clear();
    const codec = arrays.get(schema) ?? avro.parse(`{"type":"array","items":${schema}}`).codec();
    arrays.set(schema, codec);
    return codec;
  };

  return {
    write({ schema, compression, metadata, sync }, values) {
      const texts = { 'avro.schema': schema, 'avro.codec': compression, ...metadata };
      const fields = Object.entries(texts).map(([name, text]) => [name, Buffer.from(text)]);
      const parts = [header.encode(Object.fromEntries(fields), magic), sync];
      for (let start = 0; start < values.length; start += BLOCK_VALUES) {
        const some = values.slice(start, start + BLOCK_VALUES);
        const data = compressionOf(compression).pack(Buffer.concat(some));
        parts.push(block.encode({ count: some.length, data }), sync);
      }
      return Buffer.concat(parts);
    },

    read(bytes, bytesMax) {
      const [head, ...blocks] = betweenMarkers(bytes);
      if (head?.indexOf(magic) !== 0) throw new ContainerError('this is not an Avro file');
      const metadata = header.decode(head, magic.length) as Record<string, Uint8Array>;
      const textOf = (name: string): string => Buffer.from(metadata[name] ?? 'null').toString();
      const { unpack } = compressionOf(textOf('avro.codec'));
      const values = (schema: string): IteratorObject<unknown> => {
        const array = arrayOf(schema);
        return blocks.values().flatMap((each) => {
          const { count, data } = block.decode(each) as { count: number; data: Uint8Array };
          if (count === 0) return [];
          const unpacked = unpack(data, { maxOutputLength: bytesMax });
          // A count, the values and a zero are the encoding of an array.
          return array.decode(
            Buffer.concat([long.encode(count), unpacked, Buffer.of(0)]),
          ) as unknown[];
        });
      };
      return { schema: textOf('avro.schema'), values };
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
  if (found === undefined) throw new ContainerError(`the Avro codec ${name} is not supported`);
  return found;
}
