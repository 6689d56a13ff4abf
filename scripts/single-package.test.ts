/** npm reads the root's manifest before anything is compiled, so it repeats what the packages declare. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { NODE_NEEDED, NODE_OWN } from '../packages/cli/src/launch/runtime.mjs';
import { root } from './run.ts';

interface Manifest {
  readonly version: string;
  readonly engines: { readonly node: string };
  readonly dependencies: Readonly<Record<string, string>>;
  readonly largeDependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

function manifestOf(folder: string): Manifest {
  return JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
}

test("the root's package.json has the version and the libraries of all packages", () => {
  const { version, dependencies } = manifestOf('.');
  const used = new Set<string>();
  for (const folder of globSync('packages/*', { cwd: root })) {
    const manifest = manifestOf(folder);
    assert.equal(manifest.version, version, folder);
    const all = { ...manifest.dependencies, ...manifest.largeDependencies };
    for (const [name, wanted] of Object.entries(all)) {
      if (name.startsWith('@odradek/')) continue;
      assert.equal(dependencies[name], wanted, `the root needs ${name}@${wanted}, like ${folder}`);
      used.add(name);
    }
  }
  assert.deepEqual(new Set(Object.keys(dependencies)), used);
});

test('the command and a checkout install the same Node, and the same libraries for the console', () => {
  const { dependencies } = manifestOf('scripts');
  assert.equal(dependencies['node'], NODE_OWN);
  assert.equal(manifestOf('packages/cli').engines.node, `>=${NODE_NEEDED}`);
  for (const [name, version] of Object.entries(manifestOf('packages/console').devDependencies!)) {
    assert.equal(dependencies[name], version, name);
  }
});
