/** From the columns that decoders fill to the values that views compute with. */
import type { Builder, FixedBuilder, ListBuilder } from '@odradek/records';
import { rowOf } from '../values/unrolled.ts';
import { blankRow, intOf, type Value } from '../values/value.ts';

type ReadValue = (row: number) => Value;

export function valueReader(builder: Builder): ReadValue {
  switch (builder.layout) {
    case 'fixed':
      return fixedReader(builder);
    case 'bytes':
      return (row) => (builder.isNullAt(row) ? null : builder.keyAt(row));
    case 'list':
      return listReader(builder);
    case 'struct': {
      const read = rowOf(builder.children.map(valueReader));
      return (row) => (builder.isNullAt(row) ? null : read(row));
    }
  }
}

function fixedReader(builder: FixedBuilder): ReadValue {
  switch (builder.type.kind) {
    case 'boolean':
      return (row) => (builder.isNullAt(row) ? null : builder.integerAt(row) !== 0);
    case 'float':
    case 'double':
      return (row) => (builder.isNullAt(row) ? null : builder.floatAt(row));
    case 'uuid':
      return (row) => (builder.isNullAt(row) ? null : builder.uuidAt(row));
    case 'interval':
      return (row) => {
        if (builder.isNullAt(row)) return null;
        const [months, days, micros] = builder.intervalAt(row);
        return [months, days, intOf(micros)];
      };
    default:
      return (row) => (builder.isNullAt(row) ? null : builder.integerAt(row));
  }
}

function listReader(builder: ListBuilder): ReadValue {
  const readItem = valueReader(builder.items);
  return (row) => {
    if (builder.isNullAt(row)) return null;
    const start = builder.endOf(row);
    const items = blankRow(builder.endOf(row + 1) - start);
    for (let index = 0; index < items.length; index++) items[index] = readItem(start + index);
    return items;
  };
}
