import assert from 'node:assert/strict';
import test from 'node:test';
import { type ConnectRecord, Decimal, type Properties, schemas } from '@odradek/connect';
import { inspect } from '@odradek/connect/inspection';
import { connectors } from '../index.ts';

type Keeps = (record: Partial<ConnectRecord>) => boolean;

async function filterOf(type: string, settings: Properties): Promise<Keeps> {
  const own = Object.entries({ type, ...settings }).map(([name, text]) => [
    `transforms.f.${name}`,
    text,
  ]);
  const connector = await inspect(
    {
      'connector.class': 'FileStreamSource',
      file: 'a',
      topic: 'a',
      transforms: 'f',
      ...Object.fromEntries(own),
    },
    { plugins: connectors },
  );
  return (record) => connector.transform({ topic: 'orders', value: null, ...record }) !== null;
}

const byPath = (condition: string, more: Properties = {}, part = 'Value') =>
  filterOf(`io.confluent.connect.transforms.Filter$${part}`, {
    'filter.condition': condition,
    'filter.type': 'include',
    ...more,
  });

const byGroovy = (condition: string, more: Properties = {}) =>
  filterOf('io.debezium.transforms.Filter', { language: 'jsr223.groovy', condition, ...more });

const value = {
  op: 'u',
  before: null,
  after: { id: 9007199254740993n, price: Decimal.parse('10.50'), state: 'paid', note: null },
  items: [{ n: 1 }, { n: 2 }],
};

test('a JSONPath compares as Jayway does', async () => {
  const cases = {
    "$[?(@.op == 'u')]": true,
    '$.[?(@.op == "d" || @.op == "u" && @.before != null)]': false,
    "$.after[?(@.price == 10.5 && @['state'] in ['new', 'paid'])]": true,
    '$.after[?(@.id > 9007199254740992)]': true,
    "$.after[?(@.price == '10.5' && !(@.state > 1))]": true,
    '$.after[?(@.state =~ /PA.*/i && $.items[1].n == 2)]': true,
    '$.after[?(@.state =~ /ai/)]': false,
    "$.after[?(@.gone != 1 && @.gone nin ['a'] && !@.gone && @.note)]": true,
    '$.after[?(@.gone == null || @.constructor || @.note < 1)]': false,
    '$.items[?(@.n == 2)]': true,
    '$.items[?(@.n == 3)]': false,
    '$.after.state': true,
  };
  for (const [condition, matches] of Object.entries(cases)) {
    assert.equal((await byPath(condition))({ value }), matches, condition);
    assert.equal((await byPath(condition, { 'filter.type': 'exclude' }))({ value }), !matches);
    assert.equal((await byPath(condition, {}, 'Key'))({ key: value }), matches);
  }
});

test('missing.or.null.behavior decides for tombstones and missing paths', async () => {
  for (const record of [{ value: null }, { value }, { value: {} }]) {
    const keeps = async (behavior: string) =>
      (await byPath('$.before[?(@.id == 1)]', { 'missing.or.null.behavior': behavior }))(record);
    assert.deepEqual([await keeps('include'), await keeps('exclude')], [true, false]);
    await assert.rejects(keeps('fail'), /DataError: the value is null or lacks the path/);
  }
});

test('a condition in Groovy compares as Groovy does', async () => {
  const cases = {
    "value.op == 'u' && value.after.price > 10": true,
    "value.op != 'u' && value.before.id == 2": false,
    'value.before?.id == 2 || !(value.after.note < -5)': false,
    "value.getStruct('after').get('state') in ['new', 'paid']": true,
    'topic ==~ /ord.*/ && key.id == value.after.id': true,
  };
  for (const [condition, expected] of Object.entries(cases))
    assert.equal((await byGroovy(condition))({ key: value.after, value }), expected, condition);
});

test('what Groovy would fail on, or guess at, fails the record', async () => {
  const typed = { value: { op: 'u' }, valueSchema: schemas.struct({ op: schemas.string }) };
  const run = async (condition: string, record: object) => (await byGroovy(condition))(record);
  await assert.rejects(run('value.before.id == 2', { value }), /reads id of null/);
  await assert.rejects(run('value.po == null', typed), /reads po, which this record does not have/);
  await assert.rejects(run('value.op == 117', typed), /can only compare two numbers/);
});

test("Debezium's filter leaves other topics and tombstones as it is told", async () => {
  const keeps = await byGroovy('key == 1', { 'topic.regex': 'orders' });
  assert.deepEqual(
    [keeps({ value }), keeps({ topic: 'orders2', value }), keeps({})],
    [false, true, true],
  );
  assert.equal((await byGroovy('key == 1', { 'null.handling.mode': 'drop' }))({ key: 1 }), false);
  const evaluated = await byGroovy('key == 1', { 'null.handling.mode': 'evaluate' });
  assert.deepEqual([evaluated({ key: 1 }), evaluated({ key: 2 })], [true, false]);
});

test('a condition that is not understood is refused', async () => {
  const deep = `$[?(${'('.repeat(100)}@.a${')'.repeat(100)})]`;
  for (const path of [
    'a == 1',
    '$..a',
    '$[*]',
    '$[?(@.a = 1)]',
    '$[?(@.a.length() > 1)]',
    '$[?(@.a size 1)]',
    '$[?(@.a)].b',
    deep,
  ])
    await assert.rejects(
      byPath(path),
      /ConfigError.* at character \d+\. A condition is a path/,
      path,
    );
  for (const script of [
    'System.exit(1)',
    "value.op.startsWith('u')",
    'value.op',
    "value.op == 'u'; 1",
    "value.source.schema == 'a'",
    'value.n in [1]',
    'value.n == 010',
    '!value.a == true',
  ])
    await assert.rejects(byGroovy(script), /ConfigError.*Scripts are not run/, script);
  await assert.rejects(byGroovy('topic == "$topic"'), /use single quotes/);
  await assert.rejects(
    byGroovy('key == 1', { language: 'jsr223.graal.js' }),
    /must be jsr223.groovy/,
  );
});
