import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { compileRules, loadFormat, type Rule, type SchemaType } from '../index.ts';

const [CLEAR, MASKED] = ['clear', '***'];
const TAG = { 'confluent:tags': ['PII'] };
const text = { type: 'string' };
const $schema = 'https://json-schema.org/draft/2020-12/schema';

/** Works on the JSON form of values. `names` get the tag from the metadata. */
async function mask(
  type: SchemaType,
  schema: unknown,
  json: unknown,
  names: string[] = [],
  guard = '',
) {
  const source = typeof schema === 'string' ? schema : JSON.stringify(schema);
  const codec = (await loadFormat(type)).parse(source, { isNew: true }).codec();
  const rule: Rule = {
    name: 'mask',
    kind: 'TRANSFORM',
    mode: 'WRITE',
    type: 'CEL_FIELD',
    tags: ['PII'],
    expr: `${guard};"${MASKED}"`,
  };
  const tags = Object.fromEntries(names.map((name) => [name, ['PII']]));
  const step = await compileRules(
    { domainRules: [rule] },
    { direction: 'WRITE', codec, tags, nowMs: () => 0 },
  );
  return codec.toJson(
    codec.decode(codec.encode(step!(codec.decode(codec.encode(codec.fromJson(json)))))),
  );
}

/** Record `n` has fields of later records, so that several fields share one type. */
interface Field {
  readonly target: number;
  readonly form: 'plain' | 'list' | 'map' | 'choice';
  readonly tag: 'none' | 'field' | 'type' | 'metadata';
  /** One of the ways to write this in JSON Schema. */
  readonly spelling: number;
}

const model = fc.array(
  fc.array(
    fc.record<Field>({
      target: fc.nat(4),
      form: fc.constantFrom('plain', 'list', 'map', 'choice'),
      tag: fc.constantFrom('none', 'none', 'none', 'field', 'type', 'metadata'),
      spelling: fc.nat(1000),
    }),
    { minLength: 1, maxLength: 3 },
  ),
  { minLength: 1, maxLength: 4 },
);
type Model = Field[][];

/** `undefined` stands for a string. */
function targetOf(records: Model, index: number, { target }: Field): number | undefined {
  return target > index && target < records.length ? target : undefined;
}

/** A value, with `MASKED` where the callback says so for the field or one above it. */
function sampleOf(
  records: Model,
  isTagged: (field: Field, name: string, path: string) => boolean,
  index = 0,
  path = '$',
  isMasked = false,
): unknown {
  const entries = records[index]!.map((field, at) => {
    const [target, inner] = [targetOf(records, index, field), `${path}.f${at}`];
    const masks = isTagged(field, `R${index}.f${at}`, inner) || isMasked;
    const scalar = masks ? MASKED : CLEAR;
    const item = target === undefined ? scalar : sampleOf(records, isTagged, target, inner, masks);
    return [
      `f${at}`,
      { plain: item, choice: item, list: [item, item], map: { k: item } }[field.form],
    ];
  });
  return Object.fromEntries(entries);
}

function avroOf(records: Model, index = 0, declared = new Set<number>()): unknown {
  if (declared.has(index)) return `R${index}`;
  declared.add(index);
  const fields = records[index]!.map((field, at) => {
    const target = targetOf(records, index, field);
    const isOnType = field.tag === 'type' && target === undefined;
    const item =
      target === undefined ? { ...text, ...(isOnType && TAG) } : avroOf(records, target, declared);
    const forms = {
      plain: item,
      list: { type: 'array', items: item },
      map: { type: 'map', values: item },
      choice: ['null', 'int', item],
    };
    const isOnField = field.tag === 'field' || (field.tag === 'type' && !isOnType);
    return { name: `f${at}`, type: forms[field.form], ...(isOnField && TAG) };
  });
  return { type: 'record', name: `R${index}`, fields };
}

function protoOf(records: Model): string {
  const messages = records.map((fields, index) => {
    const lines = fields.map((field, at) => {
      const target = targetOf(records, index, field);
      const item =
        target === undefined
          ? ['string', 'google.protobuf.StringValue'][field.spelling % 2]
          : `R${target}`;
      const isTagged = field.tag === 'field' || field.tag === 'type';
      const rest = `f${at} = ${at + 1}${isTagged ? ' [(confluent.field_meta).tags = "PII"]' : ''};`;
      return {
        plain: `${item} ${rest}`,
        list: `repeated ${item} ${rest}`,
        map: `map<string, ${item}> ${rest}`,
        choice: `oneof o${at} { int32 n${at} = ${at + 10}; ${item} ${rest} }`,
      }[field.form];
    });
    return `message R${index} { ${lines.join(' ')} }`;
  });
  return `syntax = "proto3"; import "google/protobuf/wrappers.proto"; ${messages.join(' ')}`;
}

/** The branches that are not taken have the tag, so that following them shows. */
function jsonForms(item: object): Record<Field['form'], object[]> {
  const wrong = { type: 'integer', ...TAG };
  return {
    plain: [item, { allOf: [{}, item] }],
    list: [
      { items: item },
      { prefixItems: [item], unevaluatedItems: item },
      { contains: item },
      { items: item, unevaluatedItems: wrong },
    ],
    map: [
      { additionalProperties: item },
      { patternProperties: { '^k': item, '^x': wrong }, additionalProperties: wrong },
      { unevaluatedProperties: item },
      {
        dependentSchemas: { k: { additionalProperties: item }, x: { additionalProperties: wrong } },
      },
    ],
    choice: [
      { oneOf: [{ type: 'null' }, wrong, item] },
      { anyOf: [item, wrong] },
      JSON.parse(
        `{"if":{"type":"integer"},"then":${JSON.stringify(wrong)},"else":${JSON.stringify(item)}}`,
      ),
    ],
  };
}

function jsonOf(records: Model): object {
  const definitions = records.map((fields, index) => {
    const properties = fields.map((field, at) => {
      const target = targetOf(records, index, field);
      const isOnType = field.tag === 'type';
      const item =
        target === undefined
          ? [
              { ...text, ...(isOnType && TAG) },
              { $ref: `#/$defs/${isOnType ? 'secret' : 'text'}` },
            ][field.spelling % 2]!
          : { $ref: `#/$defs/R${target}`, ...(isOnType && TAG) };
      const forms = jsonForms(item)[field.form];
      return [
        `f${at}`,
        { ...forms[(field.spelling >> 1) % forms.length], ...(field.tag === 'field' && TAG) },
      ];
    });
    return [`R${index}`, { type: 'object', properties: Object.fromEntries(properties) }];
  });
  const $defs = { ...Object.fromEntries(definitions), text, secret: { ...text, ...TAG } };
  return { $schema, $ref: '#/$defs/R0', $defs };
}

for (const [type, schemaOf] of [
  ['AVRO', avroOf],
  ['PROTOBUF', protoOf],
  ['JSON', jsonOf],
] as const) {
  test(`${type}: a rule changes exactly the tagged fields, however they are reached`, async () => {
    const property = fc.property(model, async (records) => {
      const names: string[] = [];
      const seen = new Set<Field>();
      const expected = sampleOf(records, (field, name, path) => {
        if (field.tag !== 'metadata') return field.tag !== 'none';
        // JSON has names for the uses of a definition. Its first use mostly has no tag.
        const isTagged = type !== 'JSON' || seen.has(field) || field.spelling % 3 === 0;
        seen.add(field);
        if (isTagged) names.push(type === 'JSON' ? path : name);
        return isTagged;
      });
      const clear = sampleOf(records, () => false);
      assert.deepEqual(await mask(type, schemaOf(records), clear, names), expected);
    });
    await fc.assert(property, { numRuns: 200 });
  });
}

test('JSON: names follow recursion, maps and undeclared properties', async () => {
  const schema = { properties: { a: text, next: { $ref: '#' }, map: { type: 'object' } } };
  const value = (tagged: string) => ({
    a: CLEAR,
    other: tagged,
    next: { a: tagged, next: { a: CLEAR } },
    map: { k: tagged, l: CLEAR },
  });
  assert.deepEqual(
    await mask('JSON', schema, value(CLEAR), ['$.next.a', '$.other', '$.map.k']),
    value(MASKED),
  );
});

test('JSON: only the alternative that matches counts', async () => {
  const kind = (name: string, id: object) => ({ properties: { kind: { pattern: name }, id } });
  const schema = { oneOf: [kind('firm', text), kind('person', { ...text, maxLength: 5, ...TAG })] };
  for (const [name, id] of [
    ['firm', CLEAR],
    ['person', MASKED],
  ])
    assert.deepEqual(await mask('JSON', schema, { kind: name, id: CLEAR }), { kind: name, id });
});

test('a tag on a record covers its fields, unless one of them has it', async () => {
  for (const [own, b] of [
    [{}, MASKED],
    [TAG, CLEAR],
  ] as const) {
    const record = (name: string, fields: object[]) => ({ type: 'record', name, fields, ...TAG });
    const inner = record('Inner', [
      { name: 'a', ...text, ...own },
      { name: 'b', ...text },
    ]);
    const $defs = { inner: { properties: { a: own, b: text }, ...TAG } };
    for (const [type, schema] of [
      [
        'AVRO',
        record('Top', [
          { name: 'in', type: inner },
          { name: 'c', ...text },
        ]),
      ],
      ['JSON', { properties: { in: { $ref: '#/$defs/inner' }, c: text }, $defs, ...TAG }],
    ] as const) {
      const value = { in: { a: CLEAR, b: CLEAR }, c: CLEAR };
      assert.deepEqual(await mask(type, schema, value), { in: { a: MASKED, b }, c: CLEAR });
    }
  }
});

test('Protobuf: a rule reaches into an Any whose type the schema has', async () => {
  const schema = `syntax = "proto3"; import "google/protobuf/any.proto";
    message Event { google.protobuf.Any data = 1; }
    message User { string name = 1 [(confluent.field_meta).tags = "PII"]; }`;
  const event = (name: string) => ({ data: { '@type': 'type.googleapis.com/User', name } });
  assert.deepEqual(await mask('PROTOBUF', schema, event(CLEAR)), event(MASKED));
});

test('a tag that a rule cannot follow is an error', async () => {
  const list = {
    $id: 'list',
    items: { $dynamicRef: '#it' },
    $defs: { a: { $dynamicAnchor: 'it' } },
  };
  for (const [schema, error] of [
    [{ propertyNames: TAG }, /propertyNames: the tag PII applies to no value/],
    [{ not: { ...text, ...TAG } }, /not: the tag PII/],
    [{ $ref: '#/$defs/a', properties: { a: TAG }, $defs: { a: {} } }, /properties\/a: the tag PII/],
    [
      { $schema, $ref: 'list', $defs: { list, own: { $dynamicAnchor: 'it', ...TAG } } },
      /several targets/,
    ],
  ] as const)
    await assert.rejects(mask('JSON', schema, {}), error);
  const extended = `message M { extensions 5 to 9; }
    extend M { optional string name = 5 [(confluent.field_meta).tags = "PII"]; }`;
  await assert.rejects(mask('PROTOBUF', extended, {}), /PII is on an extension/);
});

test('a wildcard matches a key with dots, and a string without a declared type is a STRING', async () => {
  const contacts = { 'Dr. Lee': { phone: CLEAR, city: CLEAR } };
  assert.deepEqual(
    await mask('JSON', {}, { contacts }, ['$.contacts.*.phone'], "typeName == 'STRING'"),
    {
      contacts: { 'Dr. Lee': { phone: MASKED, city: CLEAR } },
    },
  );
});
