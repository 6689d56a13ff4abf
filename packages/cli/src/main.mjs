#!/usr/bin/env node
// The command `odradek`. Plain JavaScript, because for a TypeScript entry Node would load its type
// stripper (100 ms and 20 MB), even if everything else is in the compile cache. Its syntax is that of
// Node 12, so that old versions get far enough to be told what is needed.
import { builtEntry } from './bundle.mjs';
import { fail, isRecentEnough, refuseUnsupported } from './launch/runtime.mjs';

refuseUnsupported();
let isDone = false;
void (isRecentEnough() ? runHere() : runWithOwnNode()).then((status) => {
  isDone = true;
  process.exitCode = status;
});
process.once('beforeExit', () => {
  if (!isDone) fail('the command ended before its work was done. This is a bug: please report it.');
});

async function runHere() {
  process.getBuiltinModule('module').enableCompileCache();
  if (process.env.ODRADEK_LAUNCHER_PID !== undefined) {
    (await import('./launch/attached.mjs')).followLauncher();
  }
  // Node's own modules come precompiled, but V8 rejects that code once one of its flags has changed.
  for (const name of ['net', 'dns', 'crypto', 'zlib', 'child_process', 'perf_hooks'])
    process.getBuiltinModule(name);
  // Loaded modules stay in memory, which makes V8 increase the space for young objects by 17 MB.
  // `young-generation.ts` allows that again before the command runs.
  process.getBuiltinModule('v8').setFlagsFromString('--semi-space-growth-factor=1');

  const { main } = await import(builtEntry() || './dispatch.ts');
  return main(process.argv.slice(2));
}

async function runWithOwnNode() {
  // A command that cannot run is not worth a download.
  builtEntry();
  const { ownNode } = await import('./launch/own-node.mjs');
  const { continueWith } = await import('./launch/attached.mjs');
  return continueWith(await ownNode(), process.argv[1], process.argv.slice(2));
}
