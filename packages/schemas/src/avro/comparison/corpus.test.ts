/**
 * Random pairs of schemas, always the same ones, on which our verdict is compared with that of the
 * library avsc: whether it finds a way to read one as the other, and then reads values that way.
 *
 * Names here differ without their namespaces, too. avsc can leave namespaces out of all comparisons or of
 * none; Java's library, and so Confluent's registry, only minds them in aliases.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import avsc from 'avsc';
import * as fc from 'fast-check';
import { avro } from '../format.ts';
import { parseAvro } from '../schema/parse.ts';
import { compareAvro } from './compare.ts';

const PAIRS = 600;
const SEED = 7;
const VALUES = 5;

type Side = 'reader' | 'writer';
type Sides<Value> = Readonly<Record<Side, Value>>;

/** Two schemas at once, which have much in common. */
type Pair =
  | { readonly kind: 'plain'; readonly types: Sides<string> }
  | { readonly kind: 'enum'; readonly symbols: Sides<readonly string[]>; readonly default: boolean }
  | { readonly kind: 'fixed'; readonly sizes: Sides<number>; readonly name: Renaming }
  | { readonly kind: 'array' | 'map'; readonly inner: Pair }
  | { readonly kind: 'record'; readonly name: Renaming; readonly fields: readonly Part[] }
  | { readonly kind: 'union'; readonly branches: readonly Part[] }
  | { readonly kind: 'other'; readonly pairs: Sides<Pair> }
  /** The record around it, or null, so that values of it end. */
  | { readonly kind: 'again' };

type Renaming = 'same' | 'aliased' | 'renamed';

/** A field or a type of a union that may be missing on one side. */
interface Part {
  readonly sides: 'both' | Side;
  readonly name: Renaming;
  readonly hasDefault: boolean;
  readonly pair: Pair;
}

const mostly = <Value>(usual: Value, ...others: readonly Value[]): fc.Arbitrary<Value> =>
  fc.oneof({ weight: 12, arbitrary: fc.constant(usual) }, fc.constantFrom(...others));
const sidesOf = <Value>(one: fc.Arbitrary<Value>): fc.Arbitrary<Sides<Value>> =>
  fc.oneof(
    { weight: 3, arbitrary: one.map((value) => ({ reader: value, writer: value })) },
    fc.record({ reader: one, writer: one }),
  );
const renaming = mostly<Renaming>('same', 'aliased', 'renamed');
const plain = fc.constantFrom(
  ...['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'],
);

const { pair: pairs } = fc.letrec<{ pair: Pair; part: Part }>((tie) => ({
  part: fc.record({
    sides: mostly<Part['sides']>('both', 'reader', 'writer'),
    name: renaming,
    hasDefault: fc.boolean(),
    pair: tie('pair'),
  }),
  pair: fc.oneof(
    { maxDepth: 4, depthSize: 'small' },
    fc.record({ kind: fc.constant('plain'), types: sidesOf(plain) }),
    fc.record({
      kind: fc.constant('enum'),
      symbols: sidesOf(fc.subarray(['A', 'B', 'C'], { minLength: 1 })),
      default: fc.boolean(),
    }),
    fc.record({
      kind: fc.constant('fixed'),
      sizes: sidesOf(fc.constantFrom(2, 3)),
      name: renaming,
    }),
    fc.constant({ kind: 'again' }),
    fc.record({ kind: fc.constantFrom('array', 'map'), inner: tie('pair') }),
    fc.record({
      kind: fc.constant('record'),
      name: renaming,
      fields: fc.array(tie('part'), { minLength: 1, maxLength: 4 }),
    }),
    fc.record({
      kind: fc.constant('union'),
      branches: fc.array(tie('part'), { minLength: 1, maxLength: 4 }),
    }),
    fc.record({
      kind: fc.constant('other'),
      pairs: fc.record({ reader: tie('pair'), writer: tie('pair') }),
    }),
  ) as fc.Arbitrary<Pair>,
}));

/** The schema of one side as JSON. `path` makes names that no other type has. */
function schemaOf(pair: Pair, side: Side, path: string, around?: string): avsc.Schema {
  const inner = (each: Pair, step: string): avsc.Schema =>
    schemaOf(each, side, `${path}${step}`, around);
  switch (pair.kind) {
    case 'plain':
      return pair.types[side] as avsc.Schema;
    case 'enum': {
      const symbols = [...pair.symbols[side]];
      const byDefault = pair.default ? { default: symbols[0] } : {};
      return { type: 'enum', name: `E${path}`, symbols, ...byDefault } as avsc.Schema;
    }
    case 'fixed':
      return { type: 'fixed', ...named(`X${path}`, pair.name, side), size: pair.sizes[side] };
    case 'array':
      return { type: 'array', items: inner(pair.inner, 'i') };
    case 'map':
      return { type: 'map', values: inner(pair.inner, 'v') };
    case 'record': {
      const name = named(`R${path}`, pair.name, side);
      const fields = pair.fields.flatMap((field, index) => {
        if (field.sides !== 'both' && field.sides !== side) return [];
        const own = named(`f${index}`, field.name, side);
        // A default of a type that always has one.
        if (field.sides === 'reader' && field.hasDefault)
          return [{ ...own, type: 'int', default: 0 }];
        return [{ ...own, type: schemaOf(field.pair, side, `${path}_${index}`, name.name) }];
      });
      return { type: 'record', ...name, fields } as avsc.Schema;
    }
    case 'union':
      return unionOf(
        pair.branches
          .filter((branch) => branch.sides === 'both' || branch.sides === side)
          .map((branch, index) => inner(branch.pair, `u${index}`)),
      );
    case 'other':
      return inner(pair.pairs[side], side.slice(0, 1));
    case 'again':
      return ['null', around ?? 'int'] as avsc.Schema;
  }
}

/** The reader may know the writer's name as an alias. */
function named(name: string, how: Renaming, side: Side): { name: string; aliases?: string[] } {
  if (side === 'writer' || how === 'same') return { name };
  return { name: `${name}new`, ...(how === 'aliased' ? { aliases: [name] } : {}) };
}

/** Each kind of type once, and no union in it. */
function unionOf(schemas: readonly avsc.Schema[]): avsc.Schema {
  const branches = new Map<unknown, avsc.Schema>();
  for (const schema of schemas.flat()) {
    const { type, name = type } = schema as { type?: string; name?: string };
    branches.set(name ?? schema, schema as avsc.Schema);
  }
  return branches.size === 0 ? 'null' : ([...branches.values()] as avsc.Schema);
}

function canReadByAvsc(reader: avsc.Schema, writer: avsc.Schema): boolean {
  const [read, written] = [reader, writer].map((schema) =>
    avsc.Type.forSchema(structuredClone(schema), { wrapUnions: true }),
  );
  try {
    const resolver = read!.createResolver(written!);
    for (const value of valuesOf(written!)) read!.fromBuffer(written!.toBuffer(value), resolver);
    return true;
  } catch {
    return false;
  }
}

function valuesOf(type: avsc.Type): unknown[] {
  try {
    return Array.from({ length: VALUES }, () => type.random());
  } catch (error) {
    // Random values of a type that contains itself more than once may have no end.
    assert.ok(error instanceof RangeError);
    return [];
  }
}

for (const sides of [
  ['reader', 'writer'],
  ['writer', 'reader'],
] as const) {
  test(`verdicts are those of avsc, ${sides[0] === 'reader' ? 'backward' : 'forward'}`, async () => {
    const verdicts = { readable: 0, unreadable: 0 };
    for (const pair of await fc.sample(pairs, { seed: SEED, numRuns: PAIRS })) {
      const [reader, writer] = [schemaOf(pair, sides[0], ''), schemaOf(pair, sides[1], '')];
      const [read, written] = [reader, writer].map((schema) => parseAvro(JSON.stringify(schema)));
      const faults = compareAvro(read!, written!, 'reader');
      const shown = `${JSON.stringify({ reader, writer })}\n${JSON.stringify(faults)}`;
      assert.equal(faults.length === 0, canReadByAvsc(reader, writer), shown);
      verdicts[faults.length === 0 ? 'readable' : 'unreadable']++;
    }
    // Both must be common, or the corpus says little.
    assert.ok(
      Math.min(verdicts.readable, verdicts.unreadable) > PAIRS / 5,
      JSON.stringify(verdicts),
    );
  });
}

test('what avsc writes is valid, survives JSON, and is written again with the same bytes', async () => {
  for (const pair of await fc.sample(pairs, { seed: SEED, numRuns: PAIRS / 2 })) {
    // In an array, since a top-level `bytes` value has no length in a registry's records.
    const [reader, writer] = (['reader', 'writer'] as const).map((side) =>
      avro.parse(JSON.stringify({ type: 'array', items: schemaOf(pair, side, '') })),
    );
    const type = avsc.Type.forSchema(JSON.parse(writer!.text), { wrapUnions: true });
    const codec = writer!.codec();
    const resolving =
      reader!.incompatibilities(writer!, 'reader').length === 0 && reader!.codec({ writer });
    for (const bytes of valuesOf(type)
      .map((value) => type.toBuffer(value))
      .filter(({ length }) => length < 500)) {
      assert.equal(writer!.checkPayload(bytes), undefined);
      assert.match(writer!.checkPayload(bytes.subarray(0, -1))!, /ends too early/);
      const value = codec.decode(bytes);
      assert.deepEqual(
        codec.toJson(value, 'standard'),
        JSON.parse(type.toString(type.fromBuffer(bytes))),
      );
      for (const style of ['plain', 'standard'] as const) {
        assert.deepEqual(
          codec.encode(codec.fromJson(codec.toJson(value, style), style)),
          bytes,
          writer!.text,
        );
      }
      if (resolving)
        assert.equal(reader!.checkPayload(resolving.encode(resolving.decode(bytes))), undefined);
    }
  }
});
