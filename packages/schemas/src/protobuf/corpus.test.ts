/**
 * Seeded pairs of schemas, judged by the library protobufjs: a reader fits if it decodes what the
 * writer encodes, and finds the same values in the fields that both have.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import protobufjs from 'protobufjs';
import { protobuf } from './format.ts';
import { scalarTypes } from './syntax/tree.ts';

const PAIRS = 500;

/** The registry refuses these by policy, although the bytes can be decoded. */
const byPolicy = ['ONEOF_FIELD_REMOVED', 'REQUIRED_FIELD_REMOVED'];

const composites: Readonly<Record<string, unknown>> = {
  string: '1',
  bytes: Buffer.from('1'),
  Inner: { n: 1 },
  'map<string, int32>': { k: 1 },
  'map<string, sint32>': { k: 1 },
};

interface Field {
  readonly number: number;
  readonly type: string;
  readonly place: string;
}

const types = fc.constantFrom(...scalarTypes.keys(), 'Kind', ...Object.keys(composites));
const places = fc.constantFrom('optional', 'optional', 'first', 'second', 'absent');
const changes = fc.oneof(
  fc.tuple(types, places, places).map(([type, a, b]) => [
    { type, place: a },
    { type, place: b },
  ]),
  fc.tuple(types, types, places).map(([a, b, place]) => [
    { type: a, place },
    { type: b, place },
  ]),
  fc
    .shuffledSubarray(['required', 'required', 'absent'], { minLength: 2, maxLength: 2 })
    .map((both) => both.map((place) => ({ type: 'int32', place }))),
);

function sideOf(all: readonly Omit<Field, 'number'>[], prefix: string) {
  const fields = all
    .map((field, index) => ({ ...field, number: index + 1 }))
    .filter(({ place }) => place !== 'absent')
    .map((field) => (field.type.startsWith('map') ? { ...field, place: '' } : field));
  const lines = Array.from(
    Map.groupBy(fields, ({ place }) => place),
    ([place, members]) => {
      const texts = members.map(({ type, number }) => `${type} ${prefix}${number} = ${number};`);
      return isOneof(place)
        ? `oneof ${place} { ${texts.join(' ')} }`
        : texts.map((text) => `${place} ${text}`).join(' ');
    },
  );
  const text = `message M { ${lines.join(' ')} }
    message Inner { optional int32 n = 7; } enum Kind { A = 0; B = 1; C = 2; }`;
  return {
    fields,
    prefix,
    ours: protobuf.parse(text),
    theirs: protobufjs.parse(text).root.lookupType('M'),
  };
}

type Side = ReturnType<typeof sideOf>;

const isOneof = (place: string): boolean => place === 'first' || place === 'second';

/** Only what Protobuf promises to keep: a small number of any width, a text as string or bytes. */
function essence(value: unknown): unknown {
  if (typeof value === 'string' || Buffer.isBuffer(value)) return `text ${value}`;
  return Number.isNaN(Number(value)) ? JSON.stringify(value) : Number(value);
}

function survives(reader: Side, writer: Side, fields: readonly Field[]): boolean {
  const valueOf = ({ type }: Field): unknown => composites[type] ?? 1;
  const bytes = Buffer.from(
    writer.theirs
      .encode(
        Object.fromEntries(fields.map((field) => [writer.prefix + field.number, valueOf(field)])),
      )
      .finish(),
  );
  const codec = writer.ours.codec();
  assert.deepEqual(codec.encode(codec.decode(bytes)), bytes);
  try {
    const message = reader.theirs.decode(bytes);
    return fields
      .filter(({ number }) => reader.fields.some((each) => each.number === number))
      .every(
        (field) =>
          essence(Reflect.get(message, reader.prefix + field.number)) === essence(valueOf(field)),
      );
  } catch {
    return false;
  }
}

test('verdicts in both directions are those of decoding with protobufjs', async () => {
  let compatible = 0;
  for (const pair of await fc.sample(fc.array(changes, { minLength: 2, maxLength: 5 }), {
    seed: 5,
    numRuns: PAIRS,
  })) {
    const [old, next] = ['a', 'b'].map((prefix, side) =>
      sideOf(
        pair.map((each) => each[side]!),
        prefix,
      ),
    );
    for (const [reader, writer] of [
      [next!, old!],
      [old!, next!],
    ] as const) {
      const plain = writer.fields.filter(({ place }) => !isOneof(place));
      const [firsts, seconds] = ['first', 'second'].map((name) => [
        [],
        ...writer.fields.filter(({ place }) => place === name),
      ]);
      const canRead = firsts!.every((a) =>
        seconds!.every((b) => survives(reader, writer, [plain, a, b].flat())),
      );
      const fits = reader.ours
        .incompatibilities(writer.ours, 'reader')
        .every(({ type }) => byPolicy.includes(type));
      // A bool is true for any number but 0, so it hides the zigzag encoding.
      const isHidden = writer.fields.some(
        ({ type, number }) =>
          type.startsWith('sint') &&
          reader.fields.some((each) => each.number === number && each.type === 'bool'),
      );
      assert.equal(fits, canRead && !isHidden, `${reader.ours.text} reading ${writer.ours.text}`);
      if (fits) compatible++;
    }
  }
  assert.ok(compatible > PAIRS / 3 && compatible < PAIRS, `${compatible}`);
});
