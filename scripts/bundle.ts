/**
 * `npm run bundle`: makes a few files of the command and all that it needs, from which a node starts
 * in half the time. Done by itself before anything that starts nodes.
 *
 * Libraries with native parts stay outside. Which sources went in is written down beside it:
 * `packages/cli/src/bundle.mjs` takes the bundle for as long as they are what they were.
 */
import { createHash } from 'node:crypto';
import { readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import { bundles, currentBundle, latest, stampOf } from '../packages/cli/src/bundle.mjs';
import { asciiOnly } from './ascii-only.ts';
import { consoleFiles } from './console-files.ts';
import { directBuiltins } from './direct-builtins.ts';
import { root } from './run.ts';

const input = {
  dispatch: join(root, 'packages/cli/src/dispatch.ts'),
  'connect-process': join(root, 'packages/server/src/connect/connect-process.ts'),
  'console-process': join(root, 'packages/console/src/process/console-process.ts'),
  'sandbox-thread': join(root, 'packages/console/src/messages/sandbox-thread.ts'),
  'compaction-thread': join(root, 'packages/log/src/compaction-thread/compaction-thread.ts'),
};
const external = ['snappy', 'lz4-napi', '@node-rs/crc32', '@jitl/quickjs-wasmfile-release-sync'];
/** Whoever runs an older one may still have to load a part of it. */
const KEPT = 3;
/** V8 keeps the source in memory, with its comments. */
const FORMAT = {
  format: 'esm',
  comments: { legal: true, annotation: false, jsdoc: false },
} as const;
const directory = fileURLToPath(bundles);

if (currentBundle() === undefined) {
  await bundle();
  removeOld();
}

async function bundle(): Promise<void> {
  const startedMs = Date.now();
  const build = await rolldown({
    input,
    platform: 'node',
    plugins: [consoleFiles, directBuiltins, asciiOnly],
    external,
  });
  const { output } = await build.generate(FORMAT);
  const own = (await build.watchFiles).filter(
    (file) => !relative(root, file).includes('node_modules'),
  );
  // Each start checks all of these, so npm's list of what it has installed stands for the libraries.
  const sources = [...own, join(root, 'node_modules/.package-lock.json')].map((file) => {
    const path = relative(root, file);
    // What changed while it was read may have been read in either state.
    const isSettled = (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0) < startedMs;
    return [path, isSettled ? stampOf(path) : 'unsettled'];
  });
  const digest = createHash('sha256');
  for (const chunk of output) if (chunk.type === 'chunk') digest.update(chunk.code);
  const folder = digest.digest('hex').slice(0, 16);
  await build.write({ ...FORMAT, dir: join(directory, folder) });
  await build.close();
  const draft = `${fileURLToPath(latest)}.${process.pid}`;
  writeFileSync(draft, JSON.stringify({ folder, sources }));
  renameSync(draft, fileURLToPath(latest));
}

function removeOld(): void {
  const folders = readdirSync(directory, { withFileTypes: true })
    .filter((each) => each.isDirectory())
    .map(({ name }) => ({ name, madeMs: statSync(join(directory, name)).mtimeMs }))
    .toSorted((a, b) => b.madeMs - a.madeMs);
  for (const { name } of folders.slice(KEPT)) rmSync(join(directory, name), { recursive: true });
}
