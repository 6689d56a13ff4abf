/** Compares each record of a history with what the gateway, the console and the command line show of it. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { scripts } from '../../harness/brokers/nodes.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { canonical, type History, type Write } from './model.ts';
import { ask, type Platform } from './platform.ts';
import type { Trial } from './trial.ts';

/** `key` is `undefined` where a service gives only its bytes. */
interface Shown {
  readonly timestamp: number;
  readonly key?: unknown;
  readonly value: Record<string, unknown> | null;
}

export async function compareDisplays(platform: Platform, trial: Trial): Promise<void> {
  const { history, topic } = trial;
  const fromGateway = await readByCursor(platform, topic, history.writes.length);
  const ways = {
    'the gateway': fromGateway,
    'the console': await readInConsole(platform, topic),
    'the command line': await consume(platform, trial),
  };
  for (const [way, records] of Object.entries(ways)) {
    assert.equal(records.length, history.writes.length, way);
    for (const [index, shown] of inOrder(records).entries())
      compareRecord(history, history.writes[index] as Write, shown, way);
  }
  if (history.format === 'avro') await compareWrittenBack(platform, trial, inOrder(fromGateway));
}

function inOrder(records: readonly Shown[]): Shown[] {
  return records.toSorted((one, other) => one.timestamp - other.timestamp);
}

function compareRecord(
  { keyKind }: History,
  { id, version, values }: Write,
  shown: Shown,
  way: string,
): void {
  const row = shown.value;
  // Protobuf's JSON may leave out a zero.
  const found =
    row && version.fields.map((field) => canonical(field, row[field.names[0]] ?? field.fallback));
  assert.deepEqual(found, values ? [...values.values()] : null, way);
  if (keyKind === 'text') assert.equal(shown.key, `key ${id}`, way);
  else if (keyKind === 'schema')
    assert.equal(Number((shown.key as { id?: unknown }).id ?? 0), id, way);
  // Only a number that begins like the id of a schema may be in doubt.
  else if (shown.key !== undefined || id < 2 ** 24) assert.equal(Number(shown.key), id, way);
}

async function readByCursor(
  { urls }: Platform,
  topic: string,
  count: number,
  format = 'auto',
): Promise<Shown[]> {
  const records: Shown[] = [];
  for (let from = 'from=earliest'; records.length < count; ) {
    const page = JSON.parse(
      await ask(`${urls.gateway}/topics/${topic}/records?${from}&format=${format}&timeout=20000`),
    );
    assert.ok(page.records.length > 0, `the gateway has only ${records.length} records`);
    records.push(...page.records);
    from = `cursor=${page.cursor}`;
  }
  return records;
}

async function readInConsole({ urls }: Platform, topic: string): Promise<Shown[]> {
  type Content = { readonly format: string; readonly text: string } | null;
  const lines = await ask(`${urls.console}/api/messages`, {
    topic,
    from: 'oldest',
    exportCount: 1000,
  });
  const messages: { timestamp: number; key: Content; value: Content }[] = lines
    .trim()
    .split('\n')
    .flatMap((line) => JSON.parse(line).messages ?? []);
  const shown = (content: Content) => {
    if (content === null || content.format === 'hex') return content && undefined;
    return content.format === 'schema' ? JSON.parse(content.text) : content.text;
  };
  return messages.map(({ timestamp, key, value }) => ({
    timestamp,
    key: shown(key),
    value: shown(value),
  }));
}

/** With `--json` it gives exact bytes and times, and otherwise it decodes what has a schema. Each partition is in order in both. */
async function consume({ node, urls }: Platform, { topic, history }: Trial): Promise<Shown[]> {
  const linesOf = async (...flags: string[]): Promise<string[]> => {
    const { stdout } = await runOrThrow(join(scripts, 'odradek'), [
      ...['consume', topic, '--from-beginning', '--until-end', ...flags],
      ...['--bootstrap-server', node.bootstrap, '--registry', urls['schema.registry']],
    ]);
    return stdout.split('\n').slice(0, -1);
  };
  const hasKeySchema = history.keyKind === 'schema';
  const shown: Shown[] = [];
  for (const partition of ['0', '1']) {
    const exact = await linesOf('--partition', partition, '--json');
    const decoded = await linesOf('--partition', partition, ...(hasKeySchema ? ['--keys'] : []));
    for (const [index, line] of exact.entries()) {
      const { timestamp, key } = JSON.parse(line);
      const parts = (decoded[index] ?? '').split('\t').map((part) => JSON.parse(part));
      shown.push({
        timestamp,
        key: hasKeySchema ? parts[0] : (key.integer ?? key),
        value: parts.at(-1),
      });
    }
  }
  return shown;
}

/** What a cursor gives must become the bytes that the foreign serializer wrote. */
async function compareWrittenBack(
  platform: Platform,
  { history, serializers, topic }: Trial,
  shown: readonly Shown[],
): Promise<void> {
  const { newest, writes } = history;
  const chosen = [...writes.entries()].filter(
    ([, { version, values }]) => version === newest && values,
  );
  const copy = `copy-of-${topic}`;
  await platform.client.admin().createTopics([{ name: copy, partitions: 1 }]);
  const records = chosen.map(([index]) => ({ value: shown[index]?.value }));
  await ask(`${platform.urls.gateway}/topics/${copy}`, {
    value_schema: serializers.valueSchema(newest),
    records,
  });
  const stored = await readByCursor(platform, copy, records.length, 'binary');
  const originals = await Promise.all(chosen.map(([, write]) => serializers.value(write)));
  assert.deepEqual(
    stored.map(({ value }) => value),
    originals.map((bytes) => bytes?.toString('base64')),
    'written back',
  );
}
