#!/usr/bin/env node
// The command `odradek`. Plain JavaScript, because for a TypeScript entry Node would load its type
// stripper (100 ms and 20 MB), even if everything else is in the compile cache.
import { enableCompileCache } from 'node:module';
import { setFlagsFromString } from 'node:v8';
import { currentBundle } from './bundle.mjs';

enableCompileCache();
// Node's own modules come precompiled, but V8 rejects that code once one of its flags has changed.
for (const name of ['net', 'dns', 'crypto', 'zlib', 'child_process', 'perf_hooks'])
  process.getBuiltinModule(name);
// Loaded modules stay in memory, which makes V8 increase the space for young objects by 17 MB.
// `young-generation.ts` allows that again before the command runs.
setFlagsFromString('--semi-space-growth-factor=1');

const { main } = await import(currentBundle() ?? './dispatch.ts');
process.exitCode = await main(process.argv.slice(2));
