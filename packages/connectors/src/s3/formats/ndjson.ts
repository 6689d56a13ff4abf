import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { parseJson, toJsonText } from '@odradek/connect';
import { decodeText } from '@odradek/world/text';
import { OBJECT_BYTES_MAX, type ObjectFormat } from './format.ts';

export const ndjson: ObjectFormat = {
  create(schema, compression, decimals = 'NUMERIC') {
    const options = { decimals, usesDefaults: false };
    const lines: Buffer[] = [];
    return {
      add(value) {
        const line = Buffer.from(`${toJsonText(value, schema, options)}\n`);
        lines.push(line);
        return line.length;
      },
      finish: async () =>
        compression === 'gzip' ? promisify(gzip)(Buffer.concat(lines)) : Buffer.concat(lines),
    };
  },

  async read(bytes) {
    const isZipped = bytes[0] === 0x1f && bytes[1] === 0x8b;
    const text = decodeText(
      isZipped ? await promisify(gunzip)(bytes, { maxOutputLength: OBJECT_BYTES_MAX }) : bytes,
    );
    return {
      values: text.matchAll(/\S[^\r\n]*/g).map(([line]) => parseJson(line, { exact: true })),
    };
  },
};
