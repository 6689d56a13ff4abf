/** From the values of a view to those of a result. */
import { Buffer } from 'node:buffer';

import type { Cell, SqlType } from '../../model/types.ts';
import { at } from '../plan/relation.ts';
import type { Row, Value } from '../values/value.ts';
import { shortenedFloat, textWriter } from './casts/to-text.ts';
import { textOf } from './text/utf8.ts';
import type { Interval } from './time/intervals.ts';
import { zoneOf } from './time/zone.ts';

/** Gives the cell that a one-off query would give. */
export function cellWriter(type: SqlType, timeZone: string): (value: Value) => Cell {
  const write = presentWriter(type, timeZone);
  return (value) => (value === null ? null : write(value as never));
}

function presentWriter(type: SqlType, timeZone: string): (value: never) => Cell {
  switch (type.kind) {
    case 'boolean':
    case 'tinyint':
    case 'smallint':
    case 'integer':
      return (value: boolean | number) => value;
    case 'float':
      return (value: number) => numberCell(shortenedFloat(value));
    case 'double':
      return numberCell;
    case 'varchar':
    case 'json':
      return textOf;
    case 'blob':
      return (bytes: string) => Buffer.from(bytes, 'latin1').toString('base64');
    case 'interval':
      return ([months, days, micros]: Interval) => [months, days, String(micros)];
    case 'list':
      return eachOf(cellWriter(type.items, timeZone));
    case 'map':
      return eachOf(tupleWriter([type.keys, type.values], timeZone));
    case 'struct':
      return tupleWriter(
        type.fields.map((field) => field.type),
        timeZone,
      );
    default: {
      const write = textWriter(type, zoneOf(timeZone));
      return (value: Value) => {
        const text = write(value);
        return text.includes(' (BC)') ? `${text.replace(' (BC)', '')} BC` : text;
      };
    }
  }
}

function numberCell(value: number): Cell {
  return Number.isFinite(value) ? value : String(value);
}

function eachOf<Item>(write: (item: Item) => Cell): (items: readonly Item[]) => Cell {
  return (items) => items.map((item) => write(item));
}

function tupleWriter(types: readonly SqlType[], timeZone: string): (values: Row) => Cell {
  const writers = types.map((type) => cellWriter(type, timeZone));
  return (values) => writers.map((write, index) => write(at(values, index)));
}
