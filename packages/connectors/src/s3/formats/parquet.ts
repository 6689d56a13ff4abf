/** Parquet files. They are read back without a schema. */
import { gunzipSync, gzipSync, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import {
  asBuffer,
  asInt64,
  bySchema,
  DataError,
  Decimal,
  type Struct,
  toJsonText,
} from '@odradek/connect';
import {
  type CompressionCodec,
  parquetMetadata,
  parquetReadObjects,
  parquetSchema,
  type SchemaTree,
} from 'hyparquet';
import { parquetWriteBuffer } from 'hyparquet-writer';
import {
  type Convert,
  eachField,
  eachItem,
  entriesOf,
  orNull,
  same,
} from '../../registry/mapping.ts';
import { OBJECT_BYTES_MAX, type ObjectFormat, type TimeFormat } from './format.ts';
import { columnOf } from './parquet-schema.ts';

const limit = { maxOutputLength: OBJECT_BYTES_MAX };
const packers = {
  GZIP: (bytes: Uint8Array) => gzipSync(bytes),
  ZSTD: (bytes: Uint8Array) => zstdCompressSync(bytes),
};
const unpackers = {
  GZIP: (bytes: Uint8Array) => new Uint8Array(gunzipSync(bytes, limit)),
  ZSTD: (bytes: Uint8Array) => new Uint8Array(zstdDecompressSync(bytes, limit)),
};
/** The key in a file's metadata for the indexes of the schema's elements that are read back as integers. */
const COUNTED_TIMES = 'odradek.counted.times';

const rootsOf = (times: TimeFormat) =>
  bySchema((schema) => columnOf('root', { ...schema, optional: false }, times));
const roots = { LOGICAL: rootsOf('LOGICAL'), INTEGER: rootsOf('INTEGER') };

export const parquet: ObjectFormat = {
  create(schema, compression, _decimals, times = 'LOGICAL') {
    if (schema?.fields === undefined)
      throw new DataError(
        'Parquet needs a struct with a schema: use JsonFormat, or a converter that has schemas',
      );
    const { elements, convert } = roots[times](schema);
    const counted = elements.flatMap(({ isCounted }, index) => (isCounted === true ? index : []));
    const metadata = counted.length > 0 && {
      kvMetadata: [{ key: COUNTED_TIMES, value: counted.join() }],
    };
    const columnData = schema.fields.map(({ name }) => ({ name, data: [] as unknown[] }));
    const codec = (
      compression === 'none' ? 'UNCOMPRESSED' : compression.toUpperCase()
    ) as CompressionCodec;
    return {
      add(value) {
        // This checks the types, and `convert` the ranges: later, a wrong value would fail the whole file.
        const { length } = toJsonText(value, schema);
        const row = convert(value) as Struct;
        for (const { name, data } of columnData) data.push(row[name]);
        return length;
      },
      finish: async () =>
        Buffer.from(
          parquetWriteBuffer({
            columnData,
            schema: elements,
            codec,
            compressors: packers,
            ...metadata,
          }),
        ),
    };
  },

  read: async (bytes) => ({ values: rowsOf(new Uint8Array(bytes).buffer) }),
};

async function* rowsOf(file: ArrayBuffer): AsyncGenerator {
  const stored = parquetMetadata(file);
  const convert = readerOf(parquetSchema(stored));
  const counted = stored.key_value_metadata?.find(({ key }) => key === COUNTED_TIMES)?.value;
  const integers = new Set(counted?.split(',').map(Number));
  // The library would round decimals to doubles and times to milliseconds, so it is not told of them.
  const schema = stored.schema.map((element, index) => {
    const { converted_type: converted, logical_type: _, ...plain } = element;
    return converted === 'DECIMAL' || integers.has(index) ? plain : element;
  });
  let rowStart = 0;
  for (const group of stored.row_groups) {
    const rowEnd = rowStart + Number(group.num_rows);
    const rows = await parquetReadObjects({
      file,
      metadata: { ...stored, schema },
      rowStart,
      rowEnd,
      utf8: false,
      compressors: unpackers,
    });
    yield* rows.map((row) => convert(row));
    rowStart = rowEnd;
  }
}

function readerOf({ element, children }: SchemaTree): Convert {
  const { converted_type: type, scale = 0 } = element;
  const [repeated] = children;
  if (repeated === undefined) {
    return orNull((value) => {
      if (value instanceof Uint8Array)
        return type === 'DECIMAL' ? Decimal.fromBytes(asBuffer(value), scale) : asBuffer(value);
      if (type === 'DECIMAL') return new Decimal(BigInt(String(value)), scale);
      return typeof value === 'bigint' ? asInt64(value) : value;
    });
  }
  if (type !== 'LIST' && type !== 'MAP')
    return orNull(
      eachField(children.map((child) => ({ name: child.element.name, convert: readerOf(child) }))),
    );
  const item = readerOf(repeated.children.at(-1) ?? repeated);
  return orNull(
    type === 'LIST' ? eachItem(item) : (map) => Object.fromEntries(entriesOf(map, same, item)),
  );
}
