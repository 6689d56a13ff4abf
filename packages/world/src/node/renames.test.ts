import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { moveContents } from './renames.ts';

test('a directory is moved file by file, and its open files stay in use', (t) => {
  const folder = fs.mkdtempSync(join(tmpdir(), 'odradek-renames-'));
  t.after(() => fs.rmSync(folder, { recursive: true }));
  fs.mkdirSync(join(folder, 'from/below'), { recursive: true });
  const fd = fs.openSync(join(folder, 'from/0.log'), 'w');
  moveContents(join(folder, 'from'), join(folder, 'to'));
  fs.writeSync(fd, 'later');
  fs.closeSync(fd);
  assert.deepEqual(fs.readdirSync(folder), ['to']);
  assert.deepEqual(fs.readdirSync(join(folder, 'to')).sort(), ['0.log', 'below']);
  assert.equal(fs.readFileSync(join(folder, 'to/0.log'), 'utf8'), 'later');
});
