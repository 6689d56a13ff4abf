/**
 * Seeded pairs of schemas, judged by the validator ajv: a reader fits if it accepts every document
 * that the writer accepts. The documents vary one place at a time, around all bounds in use. The
 * pairs keep to the keywords for which the registry's rules are exact.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { Ajv } from 'ajv';
import * as fc from 'fast-check';
import { jsonSchema } from '../format.ts';

const PAIRS = 500;

interface Schema {
  readonly [keyword: string]: unknown;
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
}

/** Builds a schema from a list of choices, so that a changed choice gives a similar schema. */
function schemaOf(choices: Iterator<number>, depth = 0): Schema {
  const pick = <Value>(...values: Value[]): Value =>
    values[(choices.next().value ?? 0) % values.length]!;
  const [low, high] = [pick(undefined, 1, 2), pick(undefined, 4, 5)];
  switch (
    pick(...['object', 'object', 'array', 'string', 'number', 'enum'].slice(depth < 2 ? 0 : 3))
  ) {
    case 'string':
      return { type: pick<unknown>('string', ['string', 'null']), minLength: low, maxLength: high };
    case 'number':
      return { type: pick('number', 'integer'), minimum: low, maximum: high };
    case 'enum':
      return { enum: [true, ...pick([], ['a'], ['a', 1], [1])] };
    case 'array':
      return { type: 'array', minItems: low, maxItems: high, items: schemaOf(choices, depth + 1) };
    default: {
      const additionalProperties = pick(true, false);
      const all = ['a', 'b'].map((key) => ({
        key,
        use: pick('none', 'optional', 'required'),
        schema: schemaOf(choices, depth + 1),
      }));
      return {
        type: 'object',
        additionalProperties,
        properties: Object.fromEntries(
          all.filter(({ use }) => use !== 'none').map(({ key, schema }) => [key, schema]),
        ),
        required: all.filter(({ use }) => use === 'required').map(({ key }) => key),
      };
    }
  }
}

const sizes = [3, 0, 1, 2, 4, 5, 6];
const scalars = [null, true, false, 2.5, ...sizes, ...sizes.map((size) => 'a'.repeat(size))];

/** The first is valid. */
function documentsFor({ type, items, properties }: Schema = {}): unknown[] {
  if (items !== undefined) {
    const inner = documentsFor(items);
    return [
      ...sizes.map((length) => Array.from({ length }, () => inner[0])),
      ...inner.map((item) => [item, item, item]),
    ];
  }
  if (properties === undefined)
    return [type === undefined || (`${type}`.includes('string') ? 'aaa' : 3), ...scalars];
  const valid = Object.fromEntries(
    Object.entries(properties).map(([key, inner]) => [key, documentsFor(inner)[0]]),
  );
  const varied = ['a', 'b'].flatMap((key) =>
    [undefined, ...documentsFor(properties[key])].map((item) => ({ ...valid, [key]: item })),
  );
  return [valid, { ...valid, other: 1 }, ...varied];
}

test('verdicts in both directions are those of validating with ajv', async () => {
  const ajv = new Ajv({
    strict: false,
    meta: false,
    validateSchema: false,
    messages: false,
    code: { optimize: false },
  });
  const seeds = fc.tuple(fc.array(fc.nat(59), { minLength: 40, maxLength: 40 }), fc.nat(15));
  const pairs = fc
    .noBias(seeds)
    .map(([choices, at]) =>
      [choices, choices.with(at, choices[at]! + 1)].map((each) =>
        JSON.stringify(schemaOf(each.values())),
      ),
    )
    .filter(([a, b]) => a !== b);
  let compatible = 0;
  for (const texts of await fc.sample(pairs, { seed: 3, numRuns: PAIRS })) {
    const [old, next] = texts.map((text) => ({
      ours: jsonSchema.parse(text),
      accepts: ajv.compile(JSON.parse(text)),
    }));
    for (const [reader, writer] of [
      [next!, old!],
      [old!, next!],
    ] as const) {
      const documents: unknown[] = JSON.parse(
        JSON.stringify(documentsFor(JSON.parse(writer.ours.text))),
      );
      const written = documents.filter((each) => writer.accepts(each));
      const fits = reader.ours.incompatibilities(writer.ours, 'reader').length === 0;
      assert.equal(
        fits,
        written.every((each) => reader.accepts(each)),
        `${reader.ours.text} reading ${writer.ours.text}`,
      );
      for (const each of written)
        assert.equal(
          reader.ours.checkPayload(Buffer.from(JSON.stringify(each))) === undefined,
          reader.accepts(each),
        );
      if (fits) compatible++;
    }
  }
  assert.ok(compatible > PAIRS / 3 && compatible < PAIRS, `${compatible}`);
});
