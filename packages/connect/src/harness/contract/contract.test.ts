/** A sound source and sink in memory pass each check, and each fault fails the check of its rule. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { pause } from '@odradek/world/node';
import { PermanentError, RetriableError } from '../../data/errors.ts';
import type { Struct } from '../../data/values.ts';
import { sinkConnector, sourceConnector } from '../../plugin/connector.ts';
import { setting } from '../../plugin/settings.ts';
import type { Contract } from './contract.ts';
import { rowSchema, valueRows } from './rows.ts';
import { sinkContract } from './sink-contract.ts';
import { sourceContract } from './source-contract.ts';
import type { Place, SinkSubject, SourceSubject } from './subject.ts';

/** By fault: the check that finds it, and what that says. */
const sharedFaults = {
  'rounds long numbers': ['values', /JSON: the int64 9007199254740993n became 9007199254740992/],
  'refuses all text': ['values', /the string 'plain' was refused/],
  'takes any setting': ['misspelt', /ttable is not reported/],
  'lists no other settings': ['unsafe', /rows.exclude.where would be ignored/],
  'validates nothing': ['validation', /finds no fault/],
  'hides an outage': ['status', /neither fails nor calls setProblem/],
  'keeps a problem': ['status', /its status says: down/],
  'gives up in an outage': ['outage', /PermanentError/],
  'registers in validation': ['trial', /has changed \[\] to \[ 'validation' \]/],
} as const;
const sourceFaults = {
  ...sharedFaults,
  'starts over': ['restart', /rows 1,2,3,4,5 came again/],
  'gives each record the offset of its batch': ['crash', /rows 3,4,5,6 have not arrived/],
  'ignores a shorter replacement': ['shorter', /rows 21,22 of the replacement are skipped/],
  'ignores a longer replacement': ['longer', /rows 21,22,23,24,25 of the replacement/],
  'registers in a trial': ['trial', /has changed \[\] to \[ 'reader' \]/],
} as const;
const sinkFaults = {
  ...sharedFaults,
  'flushes nothing': ['restart', /rows 1,2,3,4,5,6 are committed, but missing/],
  'drops rows in an outage': ['outage', /rows 4,5,6 are committed, but missing/],
  'keeps the old table': ['replaced', /missing in the replacement/],
  'skips known offsets': ['recreated', /rows 4,5,6 are committed, but missing/],
} as const;

type Fault = keyof typeof sourceFaults | keyof typeof sinkFaults | undefined;

function systemWith(fault: Fault) {
  const system = { rows: [] as Struct[], version: 0, isDown: false, readers: [] as string[] };
  const plugin = {
    name: 'Memory',
    summary: 'A table in memory.',
    settings: { table: setting.string('Its name.') },
    ...(fault !== 'lists no other settings' && {
      otherSettings: fault === 'takes any setting' ? ['*'] : [],
    }),
    validate() {
      if (fault === 'registers in validation') system.readers.push('validation');
      return system.isDown && fault !== 'validates nothing' ? { table: 'down' } : {};
    },
  };
  const replace = (): void => {
    system.rows = [];
    system.version++;
  };
  const subject = {
    ...(fault !== undefined && { timeoutMs: 1 }),
    prepare({ name }: Place) {
      replace();
      return { table: name };
    },
    replace,
    interrupt() {
      system.isDown = true;
      return () => {
        system.isDown = false;
      };
    },
    describe: () => system.readers,
  };
  /** Undefined refuses the row. */
  const copyOf = (row: Struct): Struct | undefined => {
    if (fault === 'refuses all text' && typeof row['string_value'] === 'string') return undefined;
    const long = row['int64_value'];
    if (fault !== 'rounds long numbers' || typeof long !== 'bigint') return row;
    return { ...row, int64_value: BigInt(Number(long)) };
  };
  const reportOutage = (setProblem: (key: string, message: string | undefined) => void): void => {
    if (system.isDown && fault === 'gives up in an outage') throw new PermanentError('down');
    if (system.isDown && fault !== 'hides an outage') setProblem('outage', 'down');
    if (!system.isDown && fault !== 'keeps a problem') setProblem('outage', undefined);
  };
  return { system, plugin, subject, copyOf, reportOutage };
}

function sourceWith(fault: Fault): SourceSubject {
  const { system, plugin, subject, copyOf, reportOutage } = systemWith(fault);
  const valueSchema = rowSchema([...new Set(valueRows(1).map(({ type }) => type))]);
  const connector = sourceConnector({
    ...plugin,
    async *read(task) {
      if (fault === 'registers in a trial') system.readers.push('reader');
      const { version } = system;
      const stored = await task.offsetOf({});
      let next = Number(stored?.['next'] ?? 0);
      const isIgnored =
        fault === `ignores a ${system.rows.length < next ? 'shorter' : 'longer'} replacement`;
      if (fault === 'starts over' || (stored?.['version'] !== version && !isIgnored)) next = 0;
      do {
        reportOutage(task.setProblem);
        yield (system.isDown ? [] : system.rows.slice(next)).flatMap((row) => {
          const value = copyOf(row);
          next++;
          if (value === undefined) task.reject({ next }, new Error('refused'));
          const isOfBatch = fault === 'gives each record the offset of its batch';
          const sourceOffset = { version, next: isOfBatch ? system.rows.length : next };
          return value ? { topic: 't', value, valueSchema, sourcePartition: {}, sourceOffset } : [];
        });
      } while (await pause(1, task.signal));
    },
  });
  return {
    ...subject,
    connector,
    write: (_, rows) =>
      system.rows.push(...rows.map(({ id, field, value }) => ({ id, [field]: value }))),
  };
}

function sinkWith(fault: Fault): SinkSubject {
  const { system, plugin, subject, copyOf, reportOutage } = systemWith(fault);
  const connector = sinkConnector({
    ...plugin,
    open(task) {
      const opened = system.rows;
      const buffered: Struct[] = [];
      return {
        write(records) {
          reportOutage(task.setProblem);
          if (system.isDown && (fault === 'drops rows in an outage' || fault === 'hides an outage'))
            return;
          if (system.isDown) throw new RetriableError('down');
          for (const record of records) {
            if (fault === 'skips known offsets' && record.origin.offset < opened.length) continue;
            const row = copyOf(record.value as Struct);
            if (row === undefined) task.reject(record, new Error('refused'));
            else buffered.push(row);
          }
        },
        async flush() {
          if (fault === 'flushes nothing') return;
          (fault === 'keeps the old table' ? opened : system.rows).push(...buffered.splice(0));
        },
      };
    },
  });
  return { ...subject, connector, read: () => system.rows };
}

const kinds: [string, (fault: Fault) => Contract, Record<string, readonly [string, RegExp]>][] = [
  ['source', (fault) => sourceContract(sourceWith(fault)), sourceFaults],
  ['sink', (fault) => sinkContract(sinkWith(fault)), sinkFaults],
];

for (const [kind, contractWith, faults] of kinds) {
  test(`a sound ${kind} passes all checks, and each of them can fail`, async () => {
    const { checks, exemptions } = contractWith(undefined);
    for (const { run } of checks) await run();
    assert.deepEqual(exemptions, []);
    assert.deepEqual(
      new Set(checks.map(({ id }) => id)),
      new Set(Object.values(faults).map(([id]) => id)),
    );
  });
  for (const [fault, [id, message]] of Object.entries(faults)) {
    test(`a ${kind} that ${fault} fails the check "${id}"`, () =>
      assert.rejects(
        contractWith(fault as Fault)
          .checks.find((check) => check.id === id)!
          .run(),
        message,
      ));
  }
}

test('what is not checked needs a reason, which is listed', () => {
  const { replace: _, ...subject } = sinkWith(undefined);
  for (const exempt of [{}, { replaced: ' ' }])
    assert.throws(() => sinkContract({ ...subject, exempt }), /a reason in exempt.replaced/);
  const { checks, exemptions } = sinkContract({
    ...subject,
    exempt: { replaced: 'it has no name' },
    leavesOut: ({ type }) => (type === 'boolean' ? 'it has no booleans' : undefined),
  });
  assert.ok(checks.every(({ id }) => id !== 'replaced'));
  assert.deepEqual(exemptions, [
    'a replacement is written to or reported: it has no name',
    '6 values (boolean): it has no booleans',
  ]);
});

test('the random values follow from the seed', () => {
  assert.deepEqual(valueRows(2), valueRows(2));
  assert.notDeepEqual(valueRows(2), valueRows(3));
});
