import assert from 'node:assert/strict';
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import {
  cpSync,
  globSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { root } from './run.ts';

/** Stands in for npm: notes what it is asked for, and runs the script of `node` only when told to. */
const npm = `#!/bin/sh
echo "$* $npm_config_global" >> npm.log
[ -z "$OFFLINE" ] || exit 7
mkdir -p node_modules
touch node_modules/.package-lock.json
case "$*" in
  *--include=dev*) mkdir -p node_modules/typescript node_modules/@duckdb/node-api ;;
  *--include-workspace-root*) mkdir -p node_modules/@duckdb/node-api ;;
  "install --prefix=."*)
    mkdir -p "node_modules/\${4%@*}/bin"
    printf '#!/bin/sh\\necho "fetched $*"\\n' > "node_modules/\${4%@*}/bin/node" ;;
  "rebuild node --ignore-scripts=false"*)
    mkdir -p node_modules/node/bin
    printf '#!/bin/sh\\necho "ran $*"\\n' > node_modules/node/bin/node
    chmod +x node_modules/node/bin/node ;;
esac
`;

interface Checkout {
  readonly folder: string;
  setup(script: string, env?: object): SpawnSyncReturns<string>;
  asked(): string[];
}

function checkout(t: TestContext): Checkout {
  const folder = mkdtempSync(join(tmpdir(), 'odradek-setup-'));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const file of globSync(['scripts/setup.mjs', 'packages/cli/src/**/*.mjs'], { cwd: root })) {
    cpSync(join(root, file), join(folder, file));
  }
  writeFileSync(join(folder, 'package-lock.json'), '{}');
  writeFileSync(join(folder, 'npm'), npm, { mode: 0o755 });
  const PATH = `${folder}${delimiter}${process.env['PATH']}`;
  return {
    folder,
    setup: (script, env) =>
      spawnSync(process.execPath, ['scripts/setup.mjs', script, 'word'], {
        cwd: folder,
        env: {
          PATH,
          XDG_CACHE_HOME: folder,
          NODE_ENV: 'production',
          npm_config_global: 'true',
          ...env,
        },
        encoding: 'utf8',
      }),
    asked: () => readFileSync(join(folder, 'npm.log'), 'utf8').trim().split('\n'),
  };
}

test('what is missing is installed in production and without install scripts, too', (t) => {
  const { folder, setup, asked } = checkout(t);
  assert.equal(setup('scripts/some.ts').stdout, 'ran scripts/some.ts word\n');
  assert.equal(asked().length, 2);
  assert.match(asked()[0] ?? '', /^install .*--include=dev.*--loglevel=error $/);
  // An installation that was left without its Node is mended.
  rmSync(join(folder, 'node_modules/node'), { recursive: true });
  assert.equal(setup('scripts/some.ts').stdout, 'ran scripts/some.ts word\n');
  assert.equal(asked().length, 3);
});

test('a node needs no tools, which are added when needed and then kept', (t) => {
  const { folder, setup, asked } = checkout(t);
  const start = 'packages/cli/src/main.mjs';
  for (const script of [start, start, 'scripts/test.ts', start])
    assert.equal(setup(script).status, 0);
  assert.equal(
    spawnSync(join(folder, 'node_modules/.bin/node'), ['a']).stdout.toString(),
    'fetched a\n',
  );
  utimesSync(join(folder, 'node_modules/.package-lock.json'), 1, 1);
  setup(start);
  assert.deepEqual(
    asked().flatMap((line) => /--\w+=dev/.exec(line) ?? []),
    ['--omit=dev', '--include=dev', '--include=dev'],
  );
});

test('a node starts without DuckDB, which is added for the first query and then kept', (t) => {
  const { folder, setup, asked } = checkout(t);
  const start = 'packages/cli/src/main.mjs';
  for (const script of [start, 'scripts/sql-engine.ts', 'scripts/sql-engine.ts', start])
    assert.equal(setup(script).status, 0);
  utimesSync(join(folder, 'node_modules/.package-lock.json'), 1, 1);
  setup(start);
  assert.deepEqual(
    asked().flatMap((line) => (line.includes('--omit=dev') ? line.includes('workspace-root') : [])),
    [false, true, true],
  );
});

test('a failed installation is reported without a stack trace', (t) => {
  const { status, stderr } = checkout(t).setup('scripts/some.ts', { OFFLINE: '1' });
  assert.equal(status, 1);
  assert.match(
    stderr,
    /\nodradek: cannot install the dependencies in .*: npm ended with status 7\.\n$/,
  );
});

test('where the pinned Node cannot run, a recent one of the machine does', (t) => {
  const { folder, setup } = checkout(t);
  setup('scripts/some.mjs');
  writeFileSync(join(folder, 'node_modules/node/bin/node'), '#!/missing/loader\n');
  writeFileSync(join(folder, 'scripts/some.mjs'), 'console.log(process.execPath)');
  const { stdout, stderr } = setup('scripts/some.mjs');
  assert.equal(stdout, `${process.execPath}\n`);
  assert.match(stderr, /^odradek: cannot use .*; using Node/);
});
