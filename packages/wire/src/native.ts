/**
 * The native libraries for checksums and codecs, each loaded with the first batch that needs it: a
 * node that sees no such batch starts faster and stays smaller by some megabytes.
 *
 * They are loaded in a way that bundlers do not follow, because those cannot embed native code. Where
 * one is not found, as in a bundled application, the result is undefined and JavaScript does its work.
 */
import { createRequire } from 'node:module';
import type * as crc32Types from '@node-rs/crc32';
import type * as lz4Types from 'lz4-napi';
import type * as snappyTypes from 'snappy';

export const nativeCrc32: () => typeof crc32Types | undefined = onFirstUse('@node-rs/crc32');
export const snappy: () => typeof snappyTypes | undefined = onFirstUse('snappy');
export const lz4: () => typeof lz4Types | undefined = onFirstUse('lz4-napi');

function onFirstUse<Library>(name: string): () => Library | undefined {
  let library: Library | undefined;
  let isLoaded = false;
  return () => {
    if (!isLoaded) library = load(name) as Library | undefined;
    isLoaded = true;
    return library;
  };
}

function load(name: string): unknown {
  // A bundle in CommonJS has an empty `import.meta`.
  const require = createRequire(import.meta.url ?? __filename);
  try {
    require.resolve(name);
  } catch {
    return undefined;
  }
  try {
    return require(name);
  } catch (error) {
    // It is installed, but without a build for this system.
    const [reason] = String(error).split('\n');
    // oxlint-disable-next-line no-restricted-globals -- results are the same, so only people need to know.
    process.emitWarning(`cannot load ${name}, so slower JavaScript does its work: ${reason}`);
    return undefined;
  }
}
