/**
 * `npm run bundle`: makes a few files of the command and all that it needs, from which a node starts
 * in half the time. Done by itself before anything that starts nodes.
 *
 * Libraries with native parts stay outside. Which sources went in is written down beside it:
 * `packages/cli/src/bundle.mjs` takes the bundle for as long as they are what they were.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundles, currentBundle, latest, stampOf } from '../packages/cli/src/bundle.mjs';
import { buildCommand, FORMAT } from './command-build.ts';
import { root } from './run.ts';

/** Whoever runs an older one may still have to load a part of it. */
const KEPT = 3;
const directory = fileURLToPath(bundles);

if (currentBundle() === undefined) {
  await bundle();
  removeOld();
}

async function bundle(): Promise<void> {
  const startedMs = Date.now();
  const build = await buildCommand();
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
  // `build.write` would compile everything a second time.
  for (const each of output) {
    const file = join(directory, folder, each.fileName);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, each.type === 'chunk' ? each.code : each.source);
  }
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
