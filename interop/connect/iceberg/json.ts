/** JSON without a schema. In its versions, null fields get values, integers get fractions, and fields come and go. */
import { type Cell, doubleCell, type Row, rowOf } from './cells.ts';
import type { Dice } from './dice.ts';
import type { Format } from './format.ts';

type Value = readonly [json: string, cell: Cell];

const nothing: Value = ['null', null];

export const json: Format = {
  value(dice, version) {
    const [written, row] = rowValue(dice, version);
    return { bytes: Buffer.from(written), row: row as Row };
  },
  event(dice, version, op) {
    const [after, row] = op === 'c' || op === 'u' ? rowValue(dice, version) : nothing;
    const written = `{"before":null,"after":${after},"source":{"table":"t"},"op":"${op}"}`;
    return { bytes: Buffer.from(written), row: (row ?? {}) as Row };
  },
};

function rowValue(dice: Dice, version: number): Value {
  const maybe = (value: Value): Value => (dice.isNull() ? nothing : value);
  const from = (first: number, value: Value): Value => (version >= first ? maybe(value) : nothing);
  const amount = (first: number): Value => {
    const value = dice.below(1000) - 500 + (version >= first ? 0.25 : 0);
    return [String(value), doubleCell(value)];
  };
  const micros = dice.micros();
  const days = dice.below(40_000) - 10_000;
  const line = () => object({ sku: maybe(text(dice.text())), price: maybe(amount(3)) });
  return object({
    id: integer(dice.integer(2n ** 63n)),
    region: maybe(text(dice.isFull ? 'north' : dice.word())),
    at: maybe([`"${timeText(micros)}"`, `z${micros}`]),
    count: maybe(integer(dice.pick([-101n, -1n, 0n, 100n, 2n ** 40n]))),
    day: maybe([`"${new Date(days * 86_400_000).toISOString().slice(0, 10)}"`, `D${days}`]),
    ok: maybe(
      dice.pick<Value>([
        ['true', true],
        ['false', false],
      ]),
    ),
    amount: maybe(amount(2)),
    late: from(1, integer(dice.integer(1000n))),
    never: nothing,
    address: maybe(
      object({ city: maybe(text(dice.text())), zip: from(2, integer(dice.integer(99n))) }),
    ),
    lines: maybe(array(dice.some(() => maybe(line())))),
    'with space': maybe(text(dice.text())),
    'größe-1': maybe(integer(dice.integer(9n))),
    '1st': maybe(text(dice.text())),
    ...(version >= 1 && {
      added: maybe(object({ tags: array(dice.some(() => text(dice.text()))) })),
    }),
    ...(version < 3 && { removed: maybe(text(dice.text())) }),
  });
}

function timeText(micros: bigint): string {
  const rest = ((micros % 1000n) + 1000n) % 1000n;
  const inMillis = new Date(Number((micros - rest) / 1000n)).toISOString();
  return inMillis.replace('Z', `${String(rest).padStart(3, '0')}Z`);
}

function integer(value: bigint): Value {
  return [String(value), `i${value}`];
}

function text(value: string): Value {
  return [JSON.stringify(value), `s${value}`];
}

function array(items: readonly Value[]): Value {
  return [`[${items.map(([written]) => written).join()}]`, items.map(([, cell]) => cell)];
}

function object(fields: Readonly<Record<string, Value>>): Value {
  const entries = Object.entries(fields);
  return [
    `{${entries.map(([name, [written]]) => `"${name}":${written}`).join()}}`,
    rowOf(entries.map(([name, [, cell]]) => [name, cell])),
  ];
}
