/** A file that somebody wrote, as text, or why there is none. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { decodeText, TextError } from '../text/index.ts';

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file (ENOENT)',
  EACCES: 'this user may not read it (EACCES)',
  EISDIR: 'it is a directory (EISDIR)',
};

/** Throws `TextError`, which names the file and the reason. */
export function readText(file: string | URL): string {
  const text = readTextIfThere(file);
  if (text === undefined) throw new TextError(unreadable(file, reasons['ENOENT'] ?? ''));
  return text;
}

/** `undefined` when there is no such file. Throws `TextError` when it cannot be read. */
export function readTextIfThere(file: string | URL): string | undefined {
  const bytes = readBytesIfThere(file);
  try {
    return bytes && decodeText(bytes);
  } catch (error) {
    throw new TextError(unreadable(file, error instanceof Error ? error.message : String(error)));
  }
}

/** `undefined` when there is no such file. If it cannot be read, throws what `errorOf` makes of the reason. */
export function readBytesIfThere(
  file: string | URL,
  errorOf: (message: string) => Error = (message) => new TextError(message),
): Uint8Array | undefined {
  try {
    return readFileSync(file);
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : '';
    if (code === 'ENOENT') return undefined;
    throw errorOf(unreadable(file, reasons[code] ?? String(error)));
  }
}

function unreadable(file: string | URL, reason: string): string {
  return `cannot read ${typeof file === 'string' ? file : fileURLToPath(file)}: ${reason}`;
}
