import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { importsOf } from '../check-layers.ts';
import { buildScripts, productCommit } from './working-tree.ts';

test('the product changes with its sources and libraries, and not with tests, pages or results', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-product-'));
  const settings = ['user.name=test', 'user.email=test@example.com', 'commit.gpgsign=false'];
  const git = (...args: string[]): string =>
    execFileSync('git', [...settings.flatMap((each) => ['-c', each]), ...args], {
      cwd: folder.path,
      encoding: 'utf8',
    }).trim();
  const isProduct = {
    'packages/log/src/log.ts': true,
    'packages/log/src/log.test.ts': false,
    'packages/log/README.md': false,
    'scripts/tiers/proofs.tsv': false,
    'scripts/bundle.ts': true,
    'scripts/docs.ts': false,
    'interop/main.ts': false,
    'package-lock.json': true,
  };
  git('init', '--quiet');
  let expected: string | undefined;
  for (const [file, changesProduct] of Object.entries(isProduct)) {
    mkdirSync(dirname(join(folder.path, file)), { recursive: true });
    writeFileSync(join(folder.path, file), '');
    assert.equal(productCommit(folder.path), changesProduct ? undefined : expected, file);
    git('add', '--all');
    git('commit', '--quiet', '--message', file);
    if (changesProduct) expected = git('rev-parse', '--short=8', 'HEAD');
    assert.equal(productCommit(folder.path), expected, file);
  }
});

test('each script that a build script imports counts as product too', () => {
  const files = buildScripts.map((name) => `scripts/${name}`);
  const imports = files.flatMap(importsOf).filter(({ to }) => to.startsWith('scripts/'));
  assert.ok(imports.length > 0);
  assert.deepEqual(
    imports.filter(({ to }) => !files.includes(to)),
    [],
  );
});
