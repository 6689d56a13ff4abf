/** Compares each record of a history with what the gateway, the console and the command line show of it. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { scripts } from '../../harness/brokers/nodes.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { canonical, type History, refOf, type Write } from './model.ts';
import { ask, type Platform } from './platform.ts';
import type { Trial } from './trial.ts';

/** `key` is `undefined` where a service gives only its bytes. */
interface Shown {
  readonly timestamp: number;
  readonly partition?: number;
  readonly key?: unknown;
  readonly value: Record<string, unknown> | null;
}

export async function compareDisplays(platform: Platform, trial: Trial): Promise<void> {
  const { history, topic } = trial;
  const count = history.isCaptured ? await recordCountOf(platform, topic) : history.writes.length;
  const fromGateway = await readByCursor(platform, topic, count);
  const ways = {
    'the gateway': fromGateway,
    'the console': await readInConsole(platform, topic),
    'the command line': await consume(platform, trial, fromGateway),
  };
  for (const [way, records] of Object.entries(ways)) {
    if (history.isCaptured) {
      compareEvents(history, inOrder(records), way);
      continue;
    }
    assert.equal(records.length, count, way);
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

async function recordCountOf({ client }: Platform, topic: string): Promise<number> {
  await using consumer = client.consumer({ isolation: 'read_committed' });
  const partitions = [0, 1].map((partition) => ({ topic, partition }));
  const ends = await consumer.endOffsets(partitions);
  return ends.reduce((sum, { offset }) => sum + offset, 0);
}

/** The last event of each row must have its values, under the names that its columns had then. */
function compareEvents(history: History, events: readonly Shown[], way: string): void {
  type Row = Record<string, unknown>;
  const afters = events.flatMap(({ value }) => {
    const event = (value?.['payload'] ?? value) as { after: Row | null } | null;
    return event?.after ? [event.after] : [];
  });
  for (const row of history.rows) {
    const after = afters.findLast(({ ref }) => ref === refOf(row)) ?? {};
    for (const field of history.newest.fields) {
      let shown = after[field.names.find((name) => name in after) ?? ''];
      // JSON is shown as it is stored, and Connect's has the bytes of a decimal.
      if (field.type === 'decimal' && history.format === 'captured as JSON') {
        const bytes = Buffer.from(String(shown), 'base64');
        shown = (bytes.readIntBE(0, bytes.length) / 100).toFixed(2);
      }
      assert.equal(
        canonical(field, shown),
        history.valueOf(row, field.id),
        `${way}: ${field.names[0]}`,
      );
    }
  }
}

async function readByCursor(
  { urls }: Platform,
  topic: string,
  count: number,
  format = 'auto',
): Promise<Shown[]> {
  const records: Shown[] = [];
  for (let from = 'from=earliest'; records.length < count;) {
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
    return content.format === 'schema' || content.text.startsWith('{')
      ? JSON.parse(content.text)
      : content.text;
  };
  return messages.map(({ timestamp, key, value }) => ({
    timestamp,
    key: shown(key),
    value: shown(value),
  }));
}

/** It decodes what has a schema, and with `--json` it gives the other keys. `listed` has the times of each partition's records. */
async function consume(
  { node, urls }: Platform,
  { topic, history }: Trial,
  listed: readonly Shown[],
): Promise<Shown[]> {
  const linesOf = async (...flags: string[]): Promise<string[]> => {
    const { stdout } = await runOrThrow(join(scripts, 'odradek'), [
      ...['consume', topic, '--from-beginning', '--until-end', ...flags],
      ...['--bootstrap-server', node.bootstrap, '--registry', urls['schema.registry']],
    ]);
    return stdout.split('\n').slice(0, -1);
  };
  const hasKeySchema = history.keyKind === 'schema';
  const shown: Shown[] = [];
  for (const partition of [0, 1]) {
    const times = listed
      .filter((each) => each.partition === partition)
      .map(({ timestamp }) => timestamp);
    const exact = hasKeySchema ? [] : await linesOf('--partition', `${partition}`, '--json');
    const decoded = await linesOf(
      '--partition',
      `${partition}`,
      ...(hasKeySchema ? ['--keys'] : []),
    );
    for (const [index, line] of decoded.entries()) {
      const parts = line.split('\t').map((part) => JSON.parse(part));
      const { key = parts[0] } = JSON.parse(exact[index] ?? '{}');
      shown.push({
        timestamp: times[index] ?? Infinity,
        key: key?.integer ?? key,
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
