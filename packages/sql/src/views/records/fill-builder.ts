/** From the values that views compute with to the columns that DuckDB reads. */
import { Buffer } from 'node:buffer';
import type { Builder, FixedBuilder } from '@odradek/records';
import type { Int, Row, Value } from '../values/value.ts';

type Write = (value: Value) => void;

export function valueWriter(builder: Builder): Write {
  const write = presentWriter(builder);
  return (value) => (value === null ? builder.appendNull() : write(value));
}

function presentWriter(builder: Builder): Write {
  switch (builder.layout) {
    case 'fixed':
      return fixedWriter(builder);
    case 'bytes':
      return (value) => builder.appendString(value as string, 'latin1');
    case 'list': {
      const writeItem = valueWriter(builder.items);
      return (value) => {
        for (const item of value as Row) writeItem(item);
        builder.appendList();
      };
    }
    case 'struct': {
      const writes = builder.children.map(valueWriter);
      return (value) => {
        for (const [index, write] of writes.entries()) write((value as Row)[index] ?? null);
        builder.appendStruct();
      };
    }
  }
}

function fixedWriter(builder: FixedBuilder): Write {
  switch (builder.type.kind) {
    case 'boolean':
      return (value) => builder.appendBoolean(value === true);
    case 'float':
    case 'double':
      return (value) => builder.appendFloat(value as number);
    case 'uuid':
      return (value) =>
        builder.appendUuid(Buffer.from((value as string).replaceAll('-', ''), 'hex'), 0);
    case 'interval':
      return (value) => {
        const [months, days, micros] = value as readonly [number, number, Int];
        builder.appendInterval(months, days, BigInt(micros));
      };
    default:
      return (value) => builder.appendUnchecked(value as Int);
  }
}
