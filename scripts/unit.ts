/**
 * Unit and property tests of all packages: `npm run unit`, or with parts of paths,
 * `npm run unit -- packages/log producer`.
 *
 * The tests of a package share a process, since to load the modules takes longer than most of them.
 * Files that mostly wait for real nodes have a process each, and start first.
 */
import { globSync } from 'node:fs';
import { seed } from './property-seed.ts';
import { root, run, testEnvironment } from './run.ts';
import { isSlow } from './slow-tests.ts';

/** An S3 connector without keys would otherwise ask the machine's metadata service for some. */
const env = { ...testEnvironment, AWS_EC2_METADATA_DISABLED: 'true' };

/** More than two cores need, since the longest runs mostly wait. */
const PROCESSES_AT_ONCE = 4;
/** The longest runs, which start first and in this order. A file or folder here has a process of its own. */
const longest: readonly string[] = [
  // It counts and kills the processes that its own has started.
  'packages/sql/src/views/kills.test.ts',
  'packages/sql',
  'packages/cli/src/one-node-to-three.test.ts',
  'packages/cli/src/live-changes.test.ts',
  'packages/cli/src/recovery-pages.test.ts',
  'examples',
  'packages/cli/src/tutorial.test.ts',
  'packages/cli',
  // It starts the profiler, which blocks a process with much compiled code for seconds.
  'packages/cli/src/commands/doctor.test.ts',
  'packages/cli/src/commands',
  'packages/cli/src/backup',
  'sim',
  'packages/client',
  'packages/broker',
  'packages/streams',
  'interop',
  // These change the working directory.
  'packages/cli/src/apply/apply.test.ts',
  'packages/cli/src/apply/access.test.ts',
  'packages/cli/src/apply/reading/files.test.ts',
];

interface Choice {
  /** Parts of paths. */
  readonly patterns?: readonly string[];
  readonly speed?: 'quick' | 'slow' | 'any';
}

export function testFiles(): string[] {
  return globSync('{packages,sim,scripts,interop,bench,examples}/**/*.test.ts', {
    cwd: root,
    exclude: (name) => name.includes('node_modules'),
  });
}

export async function unit({ patterns = [''], speed = 'any' }: Choice): Promise<number> {
  const files = testFiles()
    .filter((file) => patterns.some((pattern) => file.includes(pattern)))
    .filter((file) => speed === 'any' || isSlow(file) === (speed === 'slow'));
  if (files.length === 0) {
    console.error(`no test file has ${patterns.join(' or ')} in its path`);
    return 1;
  }
  console.log(`property tests use seed ${seed}; ODRADEK_SEED=N chooses another`);
  const runs = [...Map.groupBy(files.sort(), runOf)].sort(([a], [b]) => rankOf(a) - rankOf(b));
  const left = runs.values();
  const failed = new Map<string, Buffer>();
  let doneCount = 0;
  const runInTurn = async (): Promise<void> => {
    // All take from the same list.
    for (const [name, own] of left) {
      const startMs = performance.now();
      const args = ['scripts/unit-process.ts', ...own];
      const onFailure = (output: Buffer): void => void failed.set(name, output);
      const code = await run('node', args, { env, quiet: true, onFailure });
      const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
      const outcome = `${code === 0 ? 'ok' : 'FAILED'}, ${own.length} files, ${seconds} s`;
      console.log(`[${++doneCount}/${runs.length}] ${name.padEnd(24)} ${outcome}`);
      if (code !== 0 && !failed.has(name)) failed.set(name, Buffer.alloc(0));
    }
  };
  await Promise.all(Array.from({ length: PROCESSES_AT_ONCE }, runInTurn));
  // At the end, where the lines of other runs do not bury them.
  for (const [name, output] of failed) console.error(`FAILED: ${name}\n${output}`);
  return failed.size === 0 ? 0 : 1;
}

function rankOf(name: string): number {
  return longest.includes(name) ? longest.indexOf(name) : longest.length;
}

/** `packages/log`, `sim`, or a file or folder that has a process of its own. */
function runOf(file: string): string {
  const [first = '', second = ''] = file.split('/');
  const own = longest.find((path) => path.includes('/src/') && `${file}/`.startsWith(`${path}/`));
  if (own !== undefined) return own;
  return first === 'packages' ? `${first}/${second}` : first;
}

if (import.meta.main) {
  const patterns = process.argv.slice(2);
  process.exitCode = await unit(patterns.length > 0 ? { patterns } : {});
}
