import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { type ColumnModel, diff, remembered, type TableModel } from './table-model.ts';

const id: ColumnModel = { id: '1', name: 'id', status: 'logged', type: 'integer' };
const note: ColumnModel = { ...id, id: '2', name: 'note', type: 'text', limits: [9], version: 'a' };
const table: TableModel = { id: '7', file: 'f', columns: [id, note], key: ['1'] };
const withNote = (changes: Partial<ColumnModel>) => ({ columns: [id, { ...note, ...changes }] });
const typesOf = (after: Partial<TableModel>, before = table): string =>
  String(diff(before, { ...before, ...after }).map(({ type }) => type));

test('each difference of two models has its kind, and a harmless one has none', () => {
  const added = { ...note, id: '3', name: 'more' };
  const cases: readonly [Partial<TableModel>, string][] = [
    [{ columns: [id] }, ''],
    [{ columns: [id, note, added] }, ''],
    [{ file: 'vacuumed' }, ''],
    [{ key: [] }, ''],
    [withNote({ limits: [20], version: 'b', labels: ['x'] }), ''],
    [{ id: '8' }, 'replaced'],
    [{ membership: '5' }, 'returned'],
    [{ key: ['1', '2'] }, 'key-changed'],
    [{ columns: [id, note, { ...added, isFilled: true }] }, 'column-filled'],
    [{ columns: [id, note, added], file: 'g' }, 'column-filled'],
    [withNote({ name: 'memo' }), 'column-renamed'],
    [withNote({ id: '3' }), 'column-replaced'],
    [withNote({ id: '3', status: 'generated' }), 'column-generated'],
    [withNote({ type: 'uuid' }), 'column-converted'],
    [withNote({ charset: 'ascii' }), 'column-rewritten'],
    [withNote({ limits: [3] }), 'column-rewritten'],
    [{ ...withNote({ version: 'b' }), file: 'g' }, 'column-rewritten'],
  ];
  for (const [after, expected] of cases)
    assert.equal(typesOf(after), expected, JSON.stringify(after));
});

test('a new file of a partition means lost rows, unless a new type explains it', () => {
  const partitionsIn = (...files: string[]) => ({
    partitions: files.map((file, at) => ({ id: `p${at}`, file })),
  });
  const before = { ...table, ...partitionsIn('f', 'g') };
  assert.equal(typesOf(partitionsIn('f', 'h'), before), 'rows-removed');
  assert.equal(typesOf(partitionsIn('f'), before), 'rows-removed');
  assert.equal(typesOf(partitionsIn('f', 'g', 'h'), before), 'rows-added');
  const retyped = { ...withNote({ version: 'b' }), ...partitionsIn('h', 'i'), file: 'h' };
  assert.equal(typesOf(retyped, before), 'column-rewritten');
});

test('a column that has values which a copy lacks is found, whenever the reviews are', async () => {
  const step = fc.record({
    kind: fc.constantFrom('add', 'fill', 'drop', 'rename', 'review'),
    name: fc.constantFrom('a', 'b', 'c'),
    other: fc.constantFrom('a', 'b', 'c'),
  });
  const valueOf = (column: ColumnModel) => (column.isFilled ? column.id : undefined);
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 40 }), (steps) => {
      let columns: readonly ColumnModel[] = [];
      let stored: TableModel = { ...table, columns };
      const copy = new Map<string, string | undefined>();
      for (const [at, { kind, name, other }] of steps.entries()) {
        const isFree = !columns.some((each) => each.name === name);
        if (kind === 'drop') columns = columns.filter((each) => each.name !== name);
        else if (kind === 'rename' && isFree)
          columns = columns.map((each) => (each.name === other ? { ...each, name } : each));
        else if (kind !== 'review' && isFree)
          columns = [...columns, { ...id, id: `c${at}`, name, isFilled: kind === 'fill' }];
        if (kind !== 'review') continue;
        const now = { ...table, columns };
        if (diff(stored, now).length > 0)
          for (const column of columns) copy.set(column.name, valueOf(column));
        stored = remembered(stored, now);
        for (const column of columns) assert.equal(copy.get(column.name), valueOf(column));
        assert.deepEqual(diff(stored, now), []);
      }
    }),
    { seed: 1, numRuns: 500 },
  );
});
