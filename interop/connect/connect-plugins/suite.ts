/** The suite "connect-plugins": the same records go through our plugins and through Java's. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigError, DataError, parseConfig, type Typed } from '@odradek/connect';
import { builtInPlugins } from '@odradek/connect/built-in';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { classPathOf, quickJava } from '../../harness/programs/java.ts';
import { needed } from '../../harness/programs/servers.ts';
import { java, javaClasses } from '../../harness/programs/toolchains.ts';
import { answersOfApache } from '../../harness/recorded.ts';
import type { Suite } from '../../harness/suite.ts';
import { type Case, cases } from './cases.ts';

type Result = readonly (string | null)[];

const program = join(import.meta.dirname, 'Plugins.java');

export const connectPlugins: Suite = {
  name: 'connect-plugins',
  proves: "transforms, predicates and converters give what Java's give",
  inputs: ['packages/connect'],
  hasLongRun: true,
  run: async (score, options) => {
    const expected = await answersOfApache(options, {
      name: 'connect-plugins',
      cases: [cases, readFileSync(program, 'utf8').replaceAll('\r', '')],
      ask: resultsOfJava,
    });
    for (const [name, own] of Map.groupBy(cases.entries(), ([, each]) => each.name)) {
      await score.check(`${name.split('.').at(-1)}: ${own.length} cases`, async () => {
        for (const [index, each] of own) {
          const ours = await run(each).catch(asRefusal);
          assert.deepEqual(
            [each.config, ours.map(comparable)],
            [each.config, expected[index]?.map(comparable)],
          );
        }
      });
    }
  },
};

async function resultsOfJava(): Promise<readonly Result[]> {
  const jars = needed(await java());
  const classes = needed(await javaClasses('connect-plugins', [program], jars));
  const file = join(temporaryFolder('connect-plugins'), 'cases.json');
  writeFileSync(file, JSON.stringify(cases));
  const args = [...quickJava(), '-cp', classPathOf(jars, classes), 'Plugins', file, file];
  await runOrThrow('java', args);
  return JSON.parse(readFileSync(file, 'utf8'));
}

async function run({ name, config, input }: Case): Promise<Result> {
  const json = await conversion('JsonConverter', { 'replace.null.with.default': 'false' });
  const shown = async ({ value, schema }: Typed) => textOf(await json.encode(value, schema, ''));
  const { value, schema } = await json.decode(bytesOf(input), '');
  const plugin = builtInPlugins.find((each) => each.name === name);
  if (plugin?.type !== 'transformation' && plugin?.type !== 'predicate') {
    const own = await conversion(name, config);
    const bytes = bytesOf(await own.encode(value, schema, ''));
    return [textOf(bytes), await shown(await own.decode(bytes, ''))];
  }
  const origin = { topic: 'shop.orders', partition: 2, offset: 7 };
  const data = {
    key: value,
    keySchema: schema,
    value,
    valueSchema: schema,
    headers: [{ key: 'trace', value: 'abc' }],
  };
  const record = plugin.create(parseConfig(plugin.settings, config))({
    ...origin,
    ...data,
    origin,
    timestamp: 1_700_000_000_123,
  });
  if (record === null) return [];
  if (typeof record === 'boolean') return [String(record)];
  const result = [
    record.topic,
    await shown({ value: record.key, schema: record.keySchema }),
    await shown({ value: record.value, schema: record.valueSchema }),
  ];
  const simple = await conversion('SimpleHeaderConverter', {});
  for (const header of record.headers ?? []) {
    result.push(`${header.key}=${textOf(await simple.encode(header.value, header.schema, ''))}`);
  }
  return result;
}

async function conversion(name: string, config: Case['config']) {
  const plugin = builtInPlugins.find((each) => each.name.endsWith(name));
  assert.equal(plugin?.type, 'converter');
  return plugin.create(parseConfig(plugin.settings, config), 'value');
}

function asRefusal(error: unknown): Result {
  if (error instanceof DataError || error instanceof ConfigError) return ['refused'];
  throw error;
}

/** Java's maps have their own order, and its doubles their own spelling. */
function comparable(text: string | null): unknown {
  return /^(\{"|\d[\d.E]*$)/.test(text ?? '')
    ? JSON.parse(text?.replaceAll(/:(\d{16,})/g, ':"$1n"') ?? '')
    : text;
}

function bytesOf(content: Uint8Array | string | null): Buffer | null {
  return content === null ? null : Buffer.from(content);
}

function textOf(content: Uint8Array | string | null): string | null {
  return bytesOf(content)?.toString('latin1') ?? null;
}
