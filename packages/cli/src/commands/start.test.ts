import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { suite } from 'node:test';
import { fileURLToPath } from 'node:url';
import { run } from '../testing/stage.ts';

const main = fileURLToPath(new URL('../main.mjs', import.meta.url));

suite('a node that starts', () => {
  test('says where it listens and what it tells clients, and stops in order', async () => {
    const settings = {
      listeners: 'PLAINTEXT://0.0.0.0:0,CONTROLLER://localhost:0',
      'advertised.listeners': 'PLAINTEXT://broker.example:9092',
      'metrics.http.listener': '',
    };
    const overrides = Object.entries(settings).flatMap(([name, value]) => [
      '--override',
      `${name}=${value}`,
    ]);
    const node = spawn(process.execPath, [main, 'start', '--in-memory', ...overrides]);
    const ended = once(node, 'exit');
    let out = '';
    for await (const chunk of node.stdout) {
      out += String(chunk);
      if (out.includes('Kafka Server started')) node.kill('SIGTERM');
    }
    assert.match(out, /started listening=0\.0\.0\.0:\d+ advertised=broker\.example:9092/);
    assert.deepEqual(await ended, [0, null]);
  });

  test('writes its settings to a private file, and does not start', async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'odradek-start-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const [file, data] = [join(folder, 'settings'), join(folder, 'data')];
    const { status } = await run(
      `start --data ${data} --override broker.id=0 --write-settings ${file}`,
    );
    assert.equal(status, 0);
    assert.match(readFileSync(file, 'utf8'), /^node\.id=0$/m);
    assert.equal(statSync(file).mode & 0o777, 0o600);
    assert.equal(existsSync(data), false);
  });

  test('says in one line that its directory cannot be used', async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'odradek-start-'));
    t.after(() => rmSync(folder, { recursive: true }));
    // Whoever runs the tests may write everywhere, but no folder lies within a file.
    writeFileSync(join(folder, 'file'), '');
    const data = join(folder, 'file', 'data');
    const { status, error } = await run(`start --port 0 --data ${data}`);
    assert.equal(status, 1);
    assert.equal(error, `odradek: the log directory ${data} cannot be used: not a directory\n`);
  });
});
