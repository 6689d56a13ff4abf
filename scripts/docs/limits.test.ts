import assert from 'node:assert/strict';
import test from 'node:test';
import { furtherLimits, textOfPart } from './limits.ts';

const page = 'docs/sql/README.md';
const limitsOf = (text: string) => textOfPart({ heading: 'SQL', page }, new Map([[page, text]]));

test('a section ends at the next heading of its level, or with its page', () => {
  const section = '- one\n\n### More\n\n```sh\n## a comment\n```';
  assert.equal(limitsOf(`# SQL\n\n## Limits\n\n${section}\n\n## Next\n\ntext\n`), section);
  assert.equal(limitsOf(`# SQL\n\n## Limits of views\n\nno\n\n## Limits\n\n${section}\n`), section);
});

test('links lead to the same places from the assembled page', () => {
  for (const [link, moved] of [
    ['views.md#limits', '../sql/views.md#limits'],
    ['#types', '../sql/README.md#types'],
    ['../reference/settings.md', 'settings.md'],
    ['../../sim/README.md', '../../sim/README.md'],
    ['https://example.com/a#b', 'https://example.com/a#b'],
  ]) {
    assert.equal(limitsOf(`## Limits\n\n[a](${link}) \`[b](c)\``), `[a](${moved}) \`[b](c)\``);
  }
});

test('a page without the section is named', () => {
  for (const text of ['# SQL\n\n### Limits\n\n- one\n', '# SQL\n\n## Limits\n\n## Next\n']) {
    assert.throws(() => limitsOf(text), /docs\/sql\/README.md needs a section "## Limits"/);
  }
});

test('all other sections on limits are linked', () => {
  const pages = new Map([
    [page, '# SQL\n\n## Limits\n'],
    ['docs/sql/views.md', '# Views\n\n## Limits\n'],
    ['docs/sql/types.md', '# Types\n'],
    ['docs/connect/s3.md', '# S3\n\n## Sink\n\n### Limits\n'],
  ]);
  assert.deepEqual(furtherLimits(pages), [
    '- [S3](../connect/s3.md#limits)',
    '- [Views](../sql/views.md#limits)',
  ]);
});
