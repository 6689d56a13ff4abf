import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import type { Column } from '../sql/columns.ts';
import { fieldsAfter, mayBeRequired, type SentFields } from './sent-fields.ts';

const kind = fc.constantFrom('absent', 'nullable', 'required', 'with default');
const step = fc.record({ table: fc.record({ a: kind, b: kind }), isWritten: fc.boolean() });
const steps = fc.array(step, { maxLength: 12, size: 'max' });

function columnsOf(table: Readonly<Record<string, string>>): Column[] {
  return Object.entries(table)
    .filter(([, each]) => each !== 'absent')
    .map(([name, each]) => ({
      name,
      parse: Number,
      optional: each === 'nullable',
      schema: { type: 'int32', ...(each === 'with default' && { default: 1 }) },
    }));
}

/** The default compatibility. A schema that is registered already does not become the latest again. */
function register(versions: (readonly Column[])[], columns: readonly Column[]): void {
  if (versions.some((each) => JSON.stringify(each) === JSON.stringify(columns))) return;
  const latest = versions.at(-1) ?? columns;
  for (const { name, optional, schema } of columns) {
    const before = latest.find((each) => each.name === name);
    const canRead = before === undefined ? schema.default !== undefined : !before.optional;
    assert.ok(optional || canRead, `the field ${name} has become required`);
  }
  versions.push(columns);
}

test('a registry accepts each schema, however columns change and whichever schemas it has missed', () =>
  fc.assert(
    fc.property(steps, (all) => {
      const versions: Column[][] = [];
      let sent: SentFields | undefined;
      for (const { table, isWritten } of all) {
        const columns = columnsOf(table).map((column) =>
          mayBeRequired(sent, column) ? column : { ...column, optional: true },
        );
        sent = fieldsAfter(sent, columns);
        if (isWritten) register(versions, columns);
      }
    }),
    { numRuns: 5000 },
  ));
