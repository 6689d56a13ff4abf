import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import test, { suite } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { currentBundle, stampOf } from './bundle.mjs';

const root = fileURLToPath(new URL('../../../', import.meta.url));

suite('a bundle', () => {
  test('is used while its sources are unchanged', (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'odradek-bundle-'));
    t.after(() => rmSync(directory, { recursive: true }));
    const file = join(directory, 'source.ts');
    writeFileSync(file, 'one');
    const latest = pathToFileURL(join(directory, 'latest.json'));
    assert.equal(currentBundle(latest), undefined, 'none was made');
    const source = relative(root, file);
    writeFileSync(latest, JSON.stringify({ folder: 'made', sources: [[source, stampOf(source)]] }));
    assert.equal(currentBundle(latest)?.href, new URL('made/dispatch.js', latest).href);
    appendFileSync(file, 'two');
    assert.equal(currentBundle(latest), undefined, 'a source has changed');
    writeFileSync(latest, JSON.stringify({ folder: 'made', sources: [[source, stampOf(source)]] }));
    rmSync(file);
    assert.equal(currentBundle(latest), undefined, 'a source is gone');
  });

  test('knows its version, wherever it is installed', () => {
    const command = fileURLToPath(new URL('main.mjs', import.meta.url));
    const said = execFileSync(process.execPath, [command, '--version'], { encoding: 'utf8' });
    assert.match(said, /^odradek \d+\.\d+\.\d+ \(Kafka protocol of 4\.4\.0\)\n$/);
  });

  test('is ignored if incomplete', (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'odradek-bundle-'));
    t.after(() => rmSync(directory, { recursive: true }));
    const latest = pathToFileURL(join(directory, 'latest.json'));
    writeFileSync(latest, '{"folder":');
    assert.equal(currentBundle(latest), undefined);
  });
});
