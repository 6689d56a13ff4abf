import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { noticesOf } from './notices.ts';
import { root } from './run.ts';

test('each bundled library has one notice, and our own code none', () => {
  const files = ['node_modules/preact/a.js', 'node_modules/preact/hooks/b.js', 'packages/log/c.ts'];
  const text = noticesOf([...files.map((file) => join(root, file)), '\0rolldown/runtime.js']);
  assert.deepEqual(text.match(/(?<=^===== )\S+/gm), ['preact', 'rolldown']);
  assert.match(text, /Permission is hereby granted/);
});

test('a library without a licence file is named with what its README says', () => {
  const text = noticesOf([join(root, 'node_modules/pgpass/lib/index.js')]);
  assert.match(
    text,
    /^===== pgpass .* \(MIT\).*Its author is Hannes.*Permission is hereby granted/s,
  );
});
