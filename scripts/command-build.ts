/** How the command and all that it needs are compiled into a few files, for the bundle and the archive. */
import { join } from 'node:path';
import { type RolldownBuild, rolldown } from 'rolldown';
import { asciiOnly } from './ascii-only.ts';
import { consoleFiles } from './console-files.ts';
import { directBuiltins } from './direct-builtins.ts';
import { root } from './run.ts';

const input = {
  dispatch: join(root, 'packages/cli/src/dispatch.ts'),
  'connect-process': join(root, 'packages/server/src/connect/connect-process.ts'),
  'console-process': join(root, 'packages/console/src/process/console-process.ts'),
  'gateway-process': join(root, 'packages/gateway/src/process/gateway-process.ts'),
  'engine-process': join(root, 'packages/sql/src/service/engine-process.ts'),
  'reader-thread': join(root, 'packages/sql/src/scan/reader-thread.ts'),
  'sql-process': join(root, 'packages/sql/src/process/sql-process.ts'),
  'view-process': join(root, 'packages/sql/src/service/worker/view-process.ts'),
  'kerberos-process': join(root, 'packages/world/src/node/kerberos/kerberos-process.ts'),
  'sandbox-thread': join(root, 'packages/console/src/messages/sandbox-thread.ts'),
  'compaction-thread': join(root, 'packages/log/src/compaction-thread/compaction-thread.ts'),
  'schema-thread': join(root, 'packages/schema-registry/src/work/schema-thread.ts'),
};

/** What the files load from `node_modules`: native code, WebAssembly, and what is rarely needed. */
export const outsideLibraries: readonly string[] = [
  '@duckdb/node-api',
  '@duckdb/node-bindings',
  'snappy',
  'lz4-napi',
  '@node-rs/crc32',
  '@jitl/quickjs-wasmfile-release-sync',
  'node-forge',
  'jks-js',
];

/** V8 keeps the source in memory, with its comments. */
export const FORMAT = {
  format: 'esm',
  comments: { legal: true, annotation: false, jsdoc: false },
} as const;

export function buildCommand(): Promise<RolldownBuild> {
  return rolldown({
    input,
    platform: 'node',
    plugins: [consoleFiles, directBuiltins, asciiOnly],
    external: [...outsideLibraries],
  });
}
