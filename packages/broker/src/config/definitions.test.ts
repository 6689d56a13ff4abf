import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { suite } from 'node:test';
import { type Definitions, required } from '@odradek/world/settings';
import { defaultText, readValue } from '@odradek/world/settings/values';
import * as fc from 'fast-check';
import { brokerConfigs, dynamicQuotasConfigs } from './broker-configs/all.ts';
import { clientMetricsConfigs } from './client-metrics-configs.ts';
import { ConfigError } from './config-error.ts';
import { groupConfigs } from './group-configs.ts';
import { groupBounds } from './group-values.ts';
import { groupToBroker, topicToBroker } from './synonyms.ts';
import { topicConfigs } from './topic-configs.ts';

const sets: readonly Definitions[] = [
  brokerConfigs,
  dynamicQuotasConfigs,
  topicConfigs,
  groupConfigs,
  clientMetricsConfigs,
];
const all = sets.flatMap((definitions) => Object.entries(definitions));

/** The code that may read settings: not their definitions, nor the checks of their values. */
function sources(): string {
  const root = join(import.meta.dirname, '../..');
  const isCode = (file: string): boolean =>
    !/\.test\.ts$|testing\/|config\/(broker-configs\/|\w+-configs|synonyms|\w+-checks)/.test(file);
  const files = globSync(
    [
      'src/**/*.ts',
      '../server/src/**/*.ts',
      '../client/src/{credentials/*,admin/internal-topics}.ts',
    ],
    { cwd: root },
  ).filter(isCode);
  return files.map((file) => readFileSync(join(root, file), 'utf8')).join('\n');
}

suite('config definitions', () => {
  test('include all public ones of Kafka 4.4', () => {
    const count = (definitions: Definitions): number =>
      Object.values(definitions).filter(({ internal }) => !internal).length;
    assert.deepEqual(sets.map(count), [350, 3, 37, 21, 3]);
  });

  test('have documentation in complete sentences', () => {
    for (const [name, { documentation }] of all) {
      assert.match(documentation, /^[A-Z].*\.$/s, name);
    }
  });

  test('claim an effect only if the code reads them', () => {
    const inherited = new Set<string>([
      ...Object.values(topicToBroker),
      ...Object.values(groupToBroker),
    ]);
    const source = sources();
    const unread = all.filter(
      ([name, { noEffect }]) =>
        noEffect === undefined && !inherited.has(name) && !source.includes(`'${name}'`),
    );
    assert.deepEqual(
      unread.map(([name]) => name),
      ['sasl.mechanism.inter.broker.protocol', 'sasl.oauthbearer.allow.unverified.issuer'],
      'they are read by names that are put together',
    );
  });

  test('have valid defaults, which are parsed as they are printed', () => {
    for (const [name, definition] of all) {
      const text = defaultText(definition);
      if (text === null) continue;
      const read = readValue(name, definition, text);
      assert.deepEqual(read.value, definition.default, name);
      assert.equal(read.text, text, name);
    }
  });

  test('have the same type for brokers, topics and groups', () => {
    const broker: Definitions = brokerConfigs;
    const pairs = [
      ...Object.entries(topicToBroker).map(([name, from]) => [topicConfigs, name, from] as const),
      ...Object.entries(groupToBroker).map(([name, from]) => [groupConfigs, name, from] as const),
    ];
    assert.equal(pairs.length, 31 + 22);
    // Some times are longs of a topic and integers of hours or unset longs of a broker.
    const isNumber = (type: string | undefined): boolean => /INT|LONG/.test(type ?? '');
    for (const [set, name, from] of pairs) {
      const definitions: Definitions = set;
      const [own, inherited] = [definitions[name]?.type, broker[from]?.type];
      // The default of a group's assignor is the first of the broker's list.
      if (name === 'streams.assignor.name') continue;
      assert.ok(own === inherited || (isNumber(own) && isNumber(inherited)), name);
    }
  });

  test('have numeric broker configs as limits of group configs', () => {
    for (const [name, { least, most }] of Object.entries(groupBounds)) {
      for (const bound of [least, most]) {
        if (bound === undefined) continue;
        assert.equal(typeof brokerConfigs[bound].default, 'number', `${name}: ${bound}`);
      }
    }
  });

  test('have defaults unless they are required', () => {
    const must = all.filter(([, definition]) => definition.default === required);
    assert.deepEqual(must.map(([name]) => name).sort(), [
      'controller.listener.names',
      'node.id',
      'process.roles',
    ]);
  });

  test('accept or refuse any text, and parse printed values to the same value', async () => {
    const text = fc.oneof(fc.string(), fc.integer().map(String), fc.double().map(String));
    await fc.assert(
      fc.property(fc.constantFrom(...all), text, ([name, definition], given) => {
        try {
          const read = readValue(name, definition, given);
          if (read.text === null) return;
          assert.deepEqual(readValue(name, definition, read.text).value, read.value);
        } catch (error) {
          assert.ok(error instanceof ConfigError, String(error));
        }
      }),
      { numRuns: 2000 },
    );
  });
});
