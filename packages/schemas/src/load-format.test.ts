import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import {
  compileRules,
  loadFormat,
  type Rule,
  SchemaError,
  type SchemaTags,
  ValueError,
} from './index.ts';

/** The same record in each format, and the path of its field `email`. */
const samples = [
  [
    'AVRO',
    'shop.User.email',
    `{"type":"record","name":"shop.User","fields":[{"name":"email","type":["null","string"]},
      {"name":"age","type":"int","default":0},{"name":"scores","type":{"type":"array","items":"double"}}]}`,
  ],
  [
    'JSON',
    'object.email',
    `{"type":"object","properties":{"email":{"type":["null","string"],"pattern":"."},
      "age":{"$ref":"#/$defs/n"},"scores":{"items":{"type":"number"}}},"$defs":{"n":{"type":"integer"}}}`,
  ],
  [
    'PROTOBUF',
    'User.email',
    `syntax = "proto3"; package shop; message User {
      oneof contact { string email = 1; } int32 age = 2 [deprecated = true]; repeated double scores = 3; }`,
  ],
] as const;

const user = { email: 'ann@shop.example', age: 30, scores: [1] };

for (const [type, entityPath, text] of samples) {
  const format = await loadFormat(type);
  const schema = format.parse(text, { isNew: true });
  const tags: SchemaTags[] = [
    { schemaEntity: { entityPath, entityType: 'sr_field' }, tags: ['PII'] },
  ];
  const tagged = format.parse(schema.withTags(tags, []), { isNew: true });
  const codec = tagged.codec();

  const apply = async (rule: Partial<Rule>): Promise<unknown> => {
    const domainRules: Rule[] = [
      { name: 'r', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', ...rule },
    ];
    const step = await compileRules(
      { domainRules },
      { direction: 'WRITE', codec, tags: { '**.age': ['AGE'] }, nowMs: () => 0 },
    );
    return codec.toJson(await step!(codec.fromJson(user)));
  };

  test(`${type}: tags are added and removed`, () => {
    assert.deepEqual(tagged.tags(), tags);
    assert.deepEqual(format.parse(tagged.withTags([], tags)).tags(), []);
    assert.deepEqual(schema.fieldNames(), Object.keys(user));
  });

  test(`${type}: conditions see integers, doubles and guards`, async () => {
    for (const expr of [
      'message.age + 1 == 31 && message.scores[0] / 2.0 == 0.5',
      'message.email.isEmail() && !message.email.isUuid() && int(now) == 0',
      'message.email == ";" ; false',
    ])
      assert.deepEqual(await apply({ expr }), user);
    await assert.rejects(
      apply({ expr: 'message.age < 18', doc: 'too old' }),
      /"r" failed: too old/,
    );
    await assert.rejects(
      apply({ type: 'CEL_FIELD', expr: 'typeName == "INT" ; value < 0' }),
      /\.age: /,
    );
    await assert.rejects(apply({ type: 'ENCRYPT' }), /no executor/);
    assert.deepEqual(await apply({ expr: '(', onFailure: 'NONE' }), user);
  });

  test(`${type}: transforms change tagged fields or the whole value`, async () => {
    const kind = 'TRANSFORM';
    assert.deepEqual(await apply({ kind, type: 'CEL_FIELD', tags: ['PII'], expr: '"x"' }), {
      ...user,
      email: 'x',
    });
    assert.deepEqual(await apply({ kind, type: 'CEL_FIELD', tags: ['AGE'], expr: 'value * 2' }), {
      ...user,
      age: 60,
    });
    assert.deepEqual(await apply({ kind, type: 'JSONATA', expr: '$ ~> |$|{"age": age + 1}|' }), {
      ...user,
      age: 31,
    });
    assert.deepEqual(
      await apply({ kind, expr: '{"email": message.email, "age": 1, "scores": message.scores}' }),
      { ...user, age: 1 },
    );
  });

  test(`${type}: damaged schemas and payloads only cause the documented errors`, async () => {
    const bytes = codec.encode(codec.fromJson(user), codec.messageIndexes);
    const words = tagged.text.match(/"[^"]*"|\w+|[^]/g)!;
    for (const [a, b] of await fc.sample(fc.noBias(fc.tuple(fc.nat(), fc.nat())), {
      seed: 1,
      numRuns: 300,
    })) {
      const damaged = Buffer.from(bytes.with(a % bytes.length, b));
      const decode = () => codec.decode(damaged, codec.messageIndexes.length);
      if (tagged.checkPayload(damaged) === undefined) decode();
      else failsOnlyWith(ValueError, decode);
      failsOnlyWith(SchemaError, () => {
        const other = format.parse(words.with(a % words.length, words[b % words.length]!).join(''));
        assert.equal(format.parse(other.text).normalizedText(), other.normalizedText());
        other.incompatibilities(schema, 'reader');
        other.checkPayload(bytes);
      });
    }
  });
}

test('a migration keeps the digits of long numbers that it does not touch', async () => {
  const id = (await loadFormat('AVRO'))
    .parse('"long"')
    .codec()
    .toJson(2n ** 60n + 1n);
  for (const expr of ['$ ~> |$|{"n": 1}|', '$merge([$, {"n": 1}])', '{"id": id, "n": 1}']) {
    const migrationRules: Rule[] = [
      { name: 'm', kind: 'TRANSFORM', mode: 'UPGRADE', type: 'JSONATA', expr },
    ];
    const step = await compileRules({ migrationRules }, { direction: 'UPGRADE', nowMs: () => 0 });
    assert.equal(JSON.stringify(await step!({ id })), '{"id":1152921504606846977,"n":1}');
  }
});

function failsOnlyWith(type: typeof SchemaError | typeof ValueError, task: () => unknown): void {
  try {
    task();
  } catch (error) {
    if (!(error instanceof type)) throw error;
  }
}
