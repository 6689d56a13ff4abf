// Selects what to run: the bundle made by `scripts/bundle.ts`, or the sources. A bundle is one file
// instead of nine hundred, and starts in half the time. It is used only if none of its sources has
// changed, so that nobody runs outdated code. Plain JavaScript, because it runs before anything
// else.
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { fail } from './launch/runtime.mjs';

// An `import` would also load the streams and promises of the module.
const { existsSync, readFileSync, statSync } = createRequire(import.meta.url)('fs');

/** The folder for build output, with a file that names the latest bundle. */
export const bundles = new URL('../dist/', import.meta.url);
export const latest = new URL('latest.json', bundles);

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** The URL of the compiled command, or undefined to run the sources. Ends the process if the installation is incomplete. */
export function builtEntry() {
  const bundle = currentBundle();
  if (bundle !== undefined) return bundle;
  if (existsSync(new URL('dispatch.ts', import.meta.url))) {
    if (existsSync(`${root}node_modules`)) return undefined;
    fail(`the dependencies are not installed. Run "npm run bundle" in ${root} first.`);
  }
  // The single package has no sources: `scripts/single-package.ts`.
  const compiled = new URL('../../../dist/single/cli/dist/dispatch.js', import.meta.url);
  if (!existsSync(compiled)) {
    fail(`${root} was not compiled. Install or pack it again without --ignore-scripts.`);
  }
  return compiled;
}

/** The URL of the bundle's entry, or undefined if there is no current bundle. */
export function currentBundle(from = latest) {
  const made = readMade(from);
  if (made === undefined) return undefined;
  for (const [path, stamp] of made.sources) if (stampOf(path) !== stamp) return undefined;
  return new URL(`${made.folder}/dispatch.js`, from);
}

/** Changes when the file changes, without reading it; '' if the file does not exist. */
export function stampOf(path) {
  const stat = statSync(root + path, { throwIfNoEntry: false });
  return stat === undefined ? '' : `${stat.mtimeMs} ${stat.size}`;
}

function readMade(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}
