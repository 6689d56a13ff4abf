/** The optional libraries for Java's stores, loaded on first use to keep the start fast. */
import { createRequire } from 'node:module';
import type * as jks from 'jks-js';
import type * as forge from 'node-forge';

export function forgeLibrary(): typeof forge {
  return load('node-forge') as typeof forge;
}

export function jksLibrary(): typeof jks {
  return load('jks-js') as typeof jks;
}

function load(name: string): unknown {
  // A bundle in CommonJS has an empty `import.meta`.
  const require = createRequire(import.meta.url ?? __filename);
  try {
    require.resolve(name);
  } catch (cause) {
    throw new Error(`it needs the package ${name}: install that, or use PEM files`, { cause });
  }
  return require(name);
}
