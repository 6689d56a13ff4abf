import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { completionsAt, type Known, tablesIn } from './completion.ts';

const varchar = { kind: 'varchar' } as const;
const known: Known = {
  tables: ['orders', 'order', 'shop.orders', 'my-topic', 'a.b.c', 'people'],
  columns: new Map<string, Known['columns'] extends ReadonlyMap<string, infer Each> ? Each : never>(
    [
      ['people', ['name', 'first name', 'group']],
      [
        'orders',
        [
          { name: 'note', type: varchar },
          { name: 'customer', type: { kind: 'struct', fields: [{ name: 'city', type: varchar }] } },
        ],
      ],
    ],
  ),
};

/** The cursor is at `|`. */
function choicesAt(marked: string): string[] {
  const { choices } = completionsAt(marked.replace('|', ''), marked.indexOf('|'), known);
  return choices.map(({ text }) => text);
}

test('finds the topics of a statement', () => {
  const statement = `WITH recent AS (SELECT extract(hour FROM at_time), a IS DISTINCT FROM b FROM shop.orders o, "my-topic")
    SELECT x, y FROM recent JOIN latest(people, now()) p ON p.a = 1, unnest(items), raw(orders) ORDER BY u, v`;
  assert.deepEqual(tablesIn(statement), ['shop.orders', 'my-topic', 'people', 'orders']);
  assert.deepEqual(tablesIn('DESCRIBE SELECT * FROM '), []);
});

test('completes topics, with quotes where they are needed', () => {
  assert.deepEqual(choicesAt('SELECT * FROM ord|'), ['orders', '"order"']);
  assert.deepEqual(choicesAt('FROM people JOIN shop.o|'), ['shop.orders']);
  assert.deepEqual(choicesAt('FROM latest(a|'), ['"a.b.c"']);
  assert.deepEqual(choicesAt('DESCRIBE "my|'), ['"my-topic"']);
  assert.deepEqual(completionsAt('FROM my-t', 9, known), {
    start: 5,
    choices: [{ text: '"my-topic"', kind: 'table' }],
  });
});

test('completes the columns of the statement at the cursor', () => {
  assert.deepEqual(choicesAt('FROM orders; SELECT | FROM people'), [
    'name',
    '"first name"',
    '"group"',
  ]);
  assert.deepEqual(choicesAt('SELECT p.n| FROM orders, latest(people) AS p'), ['name']);
  assert.deepEqual(choicesAt('SELECT "fi| FROM people'), ['"first name"']);
  assert.deepEqual(choicesAt('SELECT o.customer.| FROM orders o'), ['city']);
  assert.deepEqual(choicesAt('FROM orders WHERE no|'), ['note', 'not', 'now']);
});

test('completes keywords in the case that was typed, and nothing in texts or comments', () => {
  assert.deepEqual([...choicesAt('SEL|'), ...choicesAt('sel|')], ['SELECT', 'select']);
  for (const marked of ["SELECT 'sel|", 'SELECT 1 -- sel|', '/* FROM |'])
    assert.deepEqual(choicesAt(marked), []);
});

test('any text can be completed at any place, and a completed topic is found again', async () => {
  const words = ['FROM ', 'SELECT ', 'latest', '(', ')', '"', "'", '.', ',', ';', 'o', ' ', '-'];
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...words)), fc.nat(), (parts, place) => {
      const text = parts.join('');
      const index = place % (text.length + 1);
      const { start } = completionsAt(text, index, known);
      assert.ok(start >= 0 && start <= index);
    }),
    { seed: 1, numRuns: 500 },
  );
  const found = choicesAt('FROM raw(|').flatMap((text) => tablesIn(`FROM raw(${text})`));
  assert.deepEqual(found, known.tables);
});
