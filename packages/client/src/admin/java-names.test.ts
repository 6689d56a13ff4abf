import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { suite } from 'node:test';
import { Admin } from './admin.ts';

const guide: string = readFileSync(
  join(import.meta.dirname, '../../../../docs/client/admin.md'),
  'utf8',
);
const rows: readonly { readonly java: string; readonly ours: string }[] = Array.from(
  guide.matchAll(/^\| `(\w+)` \| `(\w+)` \|/gm),
  ([, java = '', ours = '']) => ({ java, ours }),
);
/** Methods that are not admin operations. */
const others: ReadonlySet<string> = new Set(['constructor', 'close']);

suite('the table of Java’s method names and ours', () => {
  test('lists each of the 61 operations of Java’s Admin once', () => {
    assert.equal(rows.length, 61);
    assert.equal(new Set(rows.map(({ java }) => java)).size, 61);
  });

  test('lists exactly the methods that exist', () => {
    const methods = Object.getOwnPropertyNames(Admin.prototype).filter((name) => !others.has(name));
    for (const { ours } of rows) assert.ok(methods.includes(ours), ours);
    const unnamed = methods.filter((name) => !guide.includes(`\`${name}\``));
    assert.deepEqual(unnamed, []);
  });
});
