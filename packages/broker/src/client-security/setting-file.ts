/** Reads files that client configs refer to, with the same code as a node. */
import { readFileSync } from 'node:fs';

/** Returns `undefined` if the file does not exist. */
export function readSettingFile(path: string): Uint8Array | undefined {
  try {
    return readFileSync(path);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  }
}
