/** The encoding of a text file that is read in pieces. */
import { isUtf8 } from 'node:buffer';
import { encodingOf, windows1252 } from '@odradek/world/text';

export interface FileEncoding {
  /** The size of the byte order mark. */
  readonly markBytes: number;
  readonly unitBytes: 1 | 2;
  /** One character for each code unit, so that the index of a line end gives its position. */
  units(bytes: Buffer): string;
  decode(bytes: Buffer): string;
}

/** A byte order mark wins over the setting. Throws `TextError` for UTF-32. */
export function fileEncoding(start: Buffer, setting: string | null): FileEncoding {
  const { name, markBytes } = encodingOf(start);
  const found = { utf8: null, utf16le: 'utf-16le', utf16be: 'utf-16be' }[name];
  const label = markBytes > 0 ? found : (setting ?? found);
  if (label === null) return { markBytes, unitBytes: 1, units: latin1, decode: utf8OrWindows };
  if (label === 'windows-1252')
    return { markBytes, unitBytes: 1, units: latin1, decode: windows1252 };
  const decoder = new TextDecoder(label, { ignoreBOM: true });
  const decode = (bytes: Buffer): string => decoder.decode(bytes);
  return label.startsWith('utf-16')
    ? {
        markBytes,
        unitBytes: 2,
        units: (bytes) => decode(bytes.subarray(0, bytes.length & ~1)),
        decode,
      }
    : { markBytes, unitBytes: 1, units: latin1, decode };
}

function latin1(bytes: Buffer): string {
  return bytes.toString('latin1');
}

/** Decides line by line: several programs may write to one log. */
export function utf8OrWindows(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  return latin1(bytes).replaceAll(/[^\r\n]+/g, (units) => {
    const line = Buffer.from(units, 'latin1');
    return isUtf8(line) ? line.toString() : windows1252(line);
  });
}
