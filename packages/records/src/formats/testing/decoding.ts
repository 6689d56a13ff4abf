/** What the tests of all formats do with records. */
import assert from 'node:assert/strict';
import { loadFormat, type ParsedSchema, type SchemaType } from '@odradek/schemas';
import { select } from '@odradek/sql/testing/in-duckdb';
import * as fc from 'fast-check';
import { type Builder, builderOf, type ColumnData } from '../../columns/builder.ts';
import { Misfit } from '../../columns/misfit.ts';
import type { SqlType } from '../../model/types.ts';
import { decoderOf } from '../decoder.ts';
import { type Sample, type Shape, valueShape } from '../shape.ts';

export async function schemaOf(type: SchemaType, schema: unknown): Promise<ParsedSchema> {
  return (await loadFormat(type)).parse(
    type === 'PROTOBUF' ? String(schema) : JSON.stringify(schema),
  );
}

export function plain(...texts: (string | Buffer)[]): Sample[] {
  return texts.map((text) => ({ writer: undefined, payload: Buffer.from(text) }));
}

export function shapeOf(...versions: ParsedSchema[]): Shape {
  return valueShape({ versions, samples: [] });
}

export function struct(fields: Record<string, SqlType>): SqlType {
  return { kind: 'struct', fields: Object.entries(fields).map(([name, type]) => ({ name, type })) };
}

/** Each record lies between other bytes, as in a batch. The bad ones are left out and returned. */
export function decode(
  { type, hints }: Shape,
  samples: readonly Sample[],
): { builder: Builder; misfits: (Misfit | undefined)[] } {
  const builder = builderOf(type);
  const writers = new Set(samples.map(({ writer }) => writer));
  const decoders = new Map([...writers].map((each) => [each, decoderOf(each, builder, hints)]));
  const misfits = samples.map(({ writer, payload }, index) => {
    const { count } = builder;
    const after = ['1"}]', '}', 'e', '\0\0\0\0'][index % 4] ?? '';
    const bytes = Buffer.concat([Buffer.from('{"'), payload, Buffer.from(after)]);
    try {
      decoders.get(writer)?.(bytes, 2, 2 + payload.length);
    } catch (error) {
      if (!(error instanceof Misfit)) throw error;
      builder.truncate(count);
      return error;
    }
    assert.equal(builder.count, count + 1);
    return undefined;
  });
  return { builder, misfits };
}

/** The value of `expression` for each record `v`, all of which must be good. */
export async function read(
  shape: Shape,
  samples: readonly Sample[],
  expression = 'v::VARCHAR',
): Promise<unknown[]> {
  const { builder, misfits } = decode(shape, samples);
  assert.ifError(misfits.find(Boolean));
  return select(builder, expression);
}

/** Each column alone must have the values that it has among all. */
export function assertProjections(shape: Shape, samples: readonly Sample[]): void {
  assert.ok(shape.type.kind === 'struct');
  const whole = decode(shape, samples).builder.take();
  for (const [index, field] of shape.type.fields.entries()) {
    const { builder } = decode({ ...shape, type: { kind: 'struct', fields: [field] } }, samples);
    assert.deepEqual(builder.take().children, [whole.children[index]], field.name);
  }
  const none = decode({ ...shape, type: struct({}) }, samples);
  assert.equal(none.builder.count, samples.length);
}

/** Changes, removes or adds a few bytes. */
export function damaged(payloads: fc.Arbitrary<Buffer>): fc.Arbitrary<Buffer> {
  const byte = fc.oneof(fc.nat(255), fc.constantFrom(...Buffer.from('"\\{}[],:0-e. \0\x01\x02')));
  const edit = fc.tuple(fc.nat(), fc.constantFrom(0, 1, 1, 9999), fc.array(byte, { maxLength: 2 }));
  return fc.tuple(payloads, fc.array(edit, { maxLength: 2 })).map(([payload, edits]) =>
    edits.reduce((bytes, [place, removed, added]) => {
      const at = place % (bytes.length + 1);
      return Buffer.concat([
        bytes.subarray(0, at),
        Buffer.from(added),
        bytes.subarray(at + removed),
      ]);
    }, payload),
  );
}

/** Bad records must leave no trace, and DuckDB must be able to print what the others gave. */
export async function assertSurvives(shape: Shape, samples: readonly Sample[]): Promise<void> {
  const { builder, misfits } = decode(shape, samples);
  const good = samples.filter((_, index) => misfits[index] === undefined);
  assert.ok(good.length > 0 && good.length < samples.length);
  const data = builder.take();
  assert.deepEqual(data, decode(shape, good).builder.take());
  assertAligned(data);
  assert.equal((await select(builder, 'v::VARCHAR', [data])).length, good.length);
}

function assertAligned(data: ColumnData): void {
  for (const child of data.children) {
    if (data.layout === 'struct') assert.equal(child.count, data.count);
    assertAligned(child);
  }
}
