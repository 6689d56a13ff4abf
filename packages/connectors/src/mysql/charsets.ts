/** The binary log has text in the character set of its column. */
import { DataError } from '@odradek/connect';

/** Those that `TextDecoder` knows by another name. */
const labels: Readonly<Record<string, string>> = {
  ucs2: 'utf-16be',
  utf16: 'utf-16be',
  utf16le: 'utf-16le',
  cp932: 'shift_jis',
  ujis: 'euc-jp',
  eucjpms: 'euc-jp',
  euckr: 'euc-kr',
  koi8r: 'koi8-r',
  koi8u: 'koi8-u',
  latin7: 'iso-8859-13',
  tis620: 'tis-620',
  macroman: 'macintosh',
};

export function decoderOf(charset: string): (bytes: Buffer) => string {
  if (charset === 'binary') return (bytes) => bytes.toString('hex');
  if (charset.startsWith('utf8')) return (bytes) => bytes.toString();
  try {
    const decoder = new TextDecoder(labels[charset] ?? charset, { ignoreBOM: true });
    return (bytes) => decoder.decode(bytes);
  } catch {
    throw new DataError(
      `the character set ${charset} is not supported; convert the table to utf8mb4`,
    );
  }
}
