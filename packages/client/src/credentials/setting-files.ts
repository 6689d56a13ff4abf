/** Reads files that are named in settings. */
import { decodeText, pemKeys, TextError } from '@odradek/world/text';
import { PropertyError } from '../errors/errors.ts';

/** `undefined` if the file does not exist. */
export type ReadFile = (path: string) => Uint8Array | undefined;

/** Throws `PropertyError`. */
export function bytesOf(path: string, readFile: ReadFile): Uint8Array {
  const bytes = readFile(path);
  if (bytes === undefined) throw new PropertyError(`There is no file ${path}`);
  return bytes;
}

/** Throws `PropertyError`. */
export function textOf(path: string, readFile: ReadFile): string {
  try {
    return decodeText(bytesOf(path, readFile));
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    throw new PropertyError(`Cannot read ${path}: ${error.message}`);
  }
}

/** A PEM key store. In a TLS secret of Kubernetes, the key of `tls.crt` is in `tls.key`. Throws `PropertyError`. */
export function withKeyBeside(path: string, text: string, readFile: ReadFile): string {
  const keyPath = keyPathBeside(path);
  if (keyPath === null || pemKeys(text).length > 0) return text;
  return `${text}\n${textOf(keyPath, readFile)}`;
}

export function keyPathBeside(path: string): string | null {
  return /(^|[/\\])tls\.crt$/.test(path) ? path.replace(/crt$/, 'key') : null;
}
