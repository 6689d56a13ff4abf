/**
 * The binary log has text in the character set of its column. The server is asked what each code
 * means, because its tables differ from all standard ones, and a snapshot is converted by them.
 */
import { Buffer, isAscii } from 'node:buffer';
import { DataError } from '@odradek/connect';
import type { MysqlConnection } from './connection.ts';

export type Decoder = (bytes: Buffer) => string;

const QUESTION_MARK = 0x3f;
/** In EUC-JP, this byte begins a code of three. */
const THIRD_PLANE = 0x8f;
const utf8: Decoder = (bytes) => bytes.toString();
const utf16: Decoder = (bytes) => Buffer.from(bytes).swap16().toString('utf16le');

export const unicodeDecoders: Readonly<Record<string, Decoder>> = {
  binary: (bytes) => bytes.toString('hex'),
  utf8,
  utf8mb3: utf8,
  utf8mb4: utf8,
  ucs2: utf16,
  utf16,
  utf16le: (bytes) => bytes.toString('utf16le'),
  utf32(bytes) {
    let text = '';
    for (let at = 0; at < bytes.length; at += 4)
      text += String.fromCodePoint(bytes.readUInt32BE(at));
    return text;
  },
};

export async function loadDecoder(sql: MysqlConnection, charset: string): Promise<Decoder> {
  const known = unicodeDecoders[charset];
  if (known !== undefined) return known;
  const [[sizeMax] = []] = await sql.query(
    'SELECT maxlen FROM information_schema.character_sets WHERE character_set_name = ?',
    [charset],
  );
  if (sizeMax === undefined)
    throw new DataError(`the character set ${charset} is unknown; convert the table to utf8mb4`);
  const starts = [0, 0x8000, (THIRD_PLANE << 16) + 0x8000].slice(0, Number(sizeMax));
  const units = new Map<number, number>();
  for (const start of starts)
    for (const [code, text] of await sql.query<[string, string]>(codesQuery(charset, start)))
      units.set(Number(code), text.charCodeAt(0));
  return tableDecoder(units, charset === 'gb18030' ? new TextDecoder(charset) : undefined);
}

/** The codes from `start` on that are one character each: 256 of one byte, or 32,768 longer ones. */
function codesQuery(charset: string, start: number): string {
  const digits = Array.from({ length: 16 }, (_, digit) => `SELECT ${digit} n`).join(' UNION ');
  const codes =
    start === 0
      ? 'SELECT a.n * 16 + b.n code FROM d a, d b'
      : `SELECT ${start} + a.n * 4096 + b.n * 256 + c.n * 16 + e.n code FROM d a, d b, d c, d e WHERE a.n < 8`;
  const text = `CONVERT(UNHEX(HEX(code)) USING ${charset})`;
  return `WITH d AS (${digits}) SELECT code, CONVERT(${text} USING utf8mb4) FROM (${codes}) codes
    WHERE CHAR_LENGTH(${text}) = 1 AND CONV(HEX(${text}), 16, 10) = code`;
}

/** `units` are UTF-16 by code. GB 18030's codes of four bytes follow a rule, which `rule` has. */
function tableDecoder(units: ReadonlyMap<number, number>, rule: TextDecoder | undefined): Decoder {
  const keepsAscii = Array.from({ length: 128 }).every((_, code) => units.get(code) === code);
  const isWide = units.size > 256;
  return (bytes) => {
    if (keepsAscii && isAscii(bytes)) return bytes.toString('latin1');
    const text = Buffer.allocUnsafe(bytes.length * 2);
    let end = 0;
    for (let at = 0; at < bytes.length;) {
      const first = bytes[at] ?? 0;
      let size = 1;
      let code = first;
      if (isWide && first >= 0x80 && at + 1 < bytes.length) {
        const two = bytes.readUInt16BE(at);
        const three = (two << 8) + (bytes[at + 2] ?? 0);
        if (units.has(two)) [size, code] = [2, two];
        else if (units.has(three)) [size, code] = [3, three];
        else if (rule !== undefined) size = 4;
      }
      if (size === 4)
        end += text.write(rule?.decode(bytes.subarray(at, at + 4)) ?? '', end, 'utf16le');
      else end = text.writeUInt16LE(units.get(code) ?? QUESTION_MARK, end);
      at += size;
    }
    return text.toString('utf16le', 0, end);
  };
}
