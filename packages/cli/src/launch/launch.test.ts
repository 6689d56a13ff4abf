/** The command under a Node that claims to be old, with a stand-in for npm. */
import assert from 'node:assert/strict';
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import test, { type TestContext } from 'node:test';

/** Installs a "Node" that runs `$PROGRAM`. */
const npm = `#!/bin/sh
[ -n "$PROGRAM" ] || exit 7
mkdir -p "node_modules/\${4%@*}/bin"
printf '%s\\n' "$PROGRAM" > "node_modules/\${4%@*}/bin/node"
`;
const working = `#!/bin/sh\nexec "${process.execPath}" "$@"`;

interface Installation {
  readonly folder: string;
  run(versions: object, env?: object): SpawnSyncReturns<string>;
}

/** The files of the single package, whose command prints its arguments and ends with status 3. */
function install(t: TestContext): Installation {
  const folder = fs.mkdtempSync(join(tmpdir(), 'odradek-launch-'));
  t.after(() => fs.rmSync(folder, { recursive: true }));
  const sources = join(import.meta.dirname, '..');
  for (const file of fs.globSync('**/*.mjs', { cwd: sources })) {
    fs.cpSync(join(sources, file), join(folder, 'packages/cli/src', file));
  }
  fs.mkdirSync(join(folder, 'dist/single/cli/dist'), { recursive: true });
  const command = 'export const main = async (args) => (console.log(args.join()), 3);';
  fs.writeFileSync(join(folder, 'dist/single/cli/dist/dispatch.js'), command);
  fs.writeFileSync(join(folder, 'npm'), npm, { mode: 0o755 });
  const PATH = `${folder}${delimiter}${process.env['PATH']}`;
  const run = (versions: object, env = {}): SpawnSyncReturns<string> => {
    const pretence = `Object.defineProperty(process, 'versions', { value: ${JSON.stringify(versions)} }); delete process.execve;`;
    const args = [
      `--import=data:text/javascript,${pretence}`,
      'packages/cli/src/main.mjs',
      'a b',
      'c',
    ];
    const all = { PATH, XDG_CACHE_HOME: join(folder, 'cache'), ...env };
    return spawnSync(process.execPath, args, { cwd: folder, env: all, encoding: 'utf8' });
  };
  return { folder, run };
}

test('an old Node installs a recent one once, and passes on arguments and status', (t) => {
  const { run } = install(t);
  const first = run({ node: '25.9.0' }, { PROGRAM: working });
  assert.match(first.stderr, /^odradek: Node 25.9.0 is too old; installing .*cli\/\.cache\/.*\n$/);
  const second = run({ node: '20.0.0' });
  assert.equal(second.stderr, '');
  for (const { stdout, status } of [first, second])
    assert.deepEqual([stdout, status], ['a b,c\n', 3]);
});

test("it goes to the user's cache if the package is not writable", (t) => {
  const { folder, run } = install(t);
  // Permissions would not stop root.
  fs.writeFileSync(join(folder, 'packages/cli/.cache'), '');
  assert.equal(run({ node: '20.0.0' }, { PROGRAM: working }).status, 3);
  assert.equal(fs.globSync('cache/odradek/node-*/node', { cwd: folder }).length, 1);
});

test('a Node that cannot be installed or run is reported, and nothing of it stays', (t) => {
  const { folder, run } = install(t);
  for (const [PROGRAM, reason] of [
    ['', 'npm ended with status 7'],
    ['#!/bin/sh\necho no libatomic >&2; exit 127', 'it does not run here: no libatomic'],
  ]) {
    const { status, stderr } = run({ node: '20.0.0' }, { PROGRAM });
    assert.ok(stderr.endsWith(`(${reason}). Install Node 26 or later.\n`), stderr);
    assert.equal(status, 1);
  }
  assert.deepEqual(fs.readdirSync(join(folder, 'packages/cli/.cache')), []);
});

test('other runtimes, and a package that was not compiled, get one line', (t) => {
  const { folder, run } = install(t);
  fs.rmSync(join(folder, 'dist'), { recursive: true });
  for (const [versions, line] of [
    [{ node: '16.20.0' }, /^odradek: Node 16.20.0 is too old.*\n$/],
    [{ node: '26.0.0', bun: '1.5.0' }, /^odradek: Bun 1.5.0 is not supported.*\n$/],
    [{ node: '26.0.0', deno: '2.9.6' }, /^odradek: Deno 2.9.6 is not supported.*\n$/],
    [{ node: '20.0.0' }, /^odradek: .* was not compiled.* --ignore-scripts\.\n$/],
  ] as const) {
    const { status, stderr } = run(versions);
    assert.match(stderr, line);
    assert.equal(status, 1);
  }
});
