/** Loads `node:ffi`, where that exists and C's structs have 64-bit pointers and longs. */
import type * as ffiTypes from 'node:ffi';

export type Ffi = typeof ffiTypes;

/** Null also in a restricted Node, or one that does not export what `bind` asks for. */
export function withFfi<Bound>(bind: (ffi: Ffi) => Bound | null): Bound | null {
  if (process.platform === 'win32' || !['x64', 'arm64'].includes(process.arch)) return null;
  // Node warns of each experimental module, and no user could do anything about it.
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    const ffi = process.getBuiltinModule('node:ffi');
    return ffi === undefined ? null : bind(ffi);
  } catch {
    return null;
  } finally {
    process.emitWarning = emitWarning;
  }
}
