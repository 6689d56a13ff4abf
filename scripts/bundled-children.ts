/**
 * Loaded before unit tests: the SQL service's processes start from the bundle, as those of a node do.
 * Tests start dozens of them, and each takes twice the processor time to load the sources.
 *
 * They start from the sources in the proofs, and whenever the bundle is outdated.
 */
import children from 'node:child_process';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { isLongRun } from '@odradek/world/testing/run-length';
import type * as Bundle from '../packages/cli/src/bundle.mjs';

const SQL_PROCESS = /\/packages\/sql\/src\/.*\/((?:engine|sql|view)-process)\.ts$/;

if (!isLongRun) {
  children.fork = new Proxy(children.fork, {
    apply: (fork, self, [script, ...rest]) => Reflect.apply(fork, self, [bundled(script), ...rest]),
  });
  syncBuiltinESMExports();
}

function bundled(script: string | URL): string | URL {
  const name = SQL_PROCESS.exec(String(script))?.[1];
  if (name === undefined) return script;
  // Only now, since `unit.test.ts` runs this folder without the packages beside it.
  const { currentBundle }: typeof Bundle = createRequire(import.meta.url)(
    '../packages/cli/src/bundle.mjs',
  );
  const entry = currentBundle();
  return entry === undefined ? script : new URL(`${name}.js`, entry);
}
