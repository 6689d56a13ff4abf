/**
 * Compares the format on disk with Apache Kafka's own code.
 *
 * 1. Random scripts run on our log and on Apache's: appends by clients, coordinators and
 *   replication, rolls, truncations, deletions, stops and crashes. All results and, at the end, all
 *   files must be identical.
 * 2. `DumpLogSegments` reports no errors in our directories.
 *
 * Can be run alone with `node interop/formats/log-format/run.ts [seed]`.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LogConfig } from '@odradek/log';
import { Compression } from '@odradek/wire/records';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runJava } from '../../harness/programs/java.ts';
import { java, javaClasses } from '../../harness/programs/toolchains.ts';
import { compareDirectories } from './compare.ts';
import { dumpDirectory } from './dump.ts';
import { RandomSteps, type RandomStepsOptions } from './random-steps.ts';
import { encodeScript, type Step } from './script.ts';
import { Twin } from './twin.ts';

interface Check {
  readonly name: string;
  readonly passed: boolean;
  readonly detail: string;
  /** What is missing on this machine. The check has not passed then. */
  readonly missing?: string;
}

interface Setting {
  readonly name: string;
  readonly steps?: RandomStepsOptions;
  /** Recompressed batches depend on the version of the compression library. */
  readonly comparesFiles?: boolean;
  readonly ours: Partial<LogConfig>;
  readonly theirs: readonly string[];
}

const START_MS = 1_790_000_000_000;
const STEPS = 400;
const SHOWN_MAX = 3;

const common: Setting = {
  name: 'small segments',
  ours: { segmentBytes: 20_000, indexIntervalBytes: 700, maxMessageBytes: 5000 },
  theirs: ['internal.segment.bytes=20000', 'index.interval.bytes=700', 'max.message.bytes=5000'],
};

const settings: readonly Setting[] = [
  common,
  withSetting('LogAppendTime', { timestampType: 'LogAppendTime' }, [
    'message.timestamp.type=LogAppendTime',
  ]),
  withSetting('compacted', { cleanupCompact: true, cleanupDelete: false }, [
    'cleanup.policy=compact',
  ]),
  withSetting('roll by time', { segmentMs: 5000 }, ['segment.ms=5000']),
  withSetting('full indexes', { segmentIndexBytes: 400 }, ['segment.index.bytes=400']),
  withSetting('bounds of time', { timestampBeforeMaxMs: 1000 }, [
    'message.timestamp.before.max.ms=1000',
  ]),
  withSetting('uncompressed', { compressionType: 'uncompressed' }, [
    'compression.type=uncompressed',
  ]),
  withSetting('retention by size', { retentionBytes: 50_000 }, ['retention.bytes=50000']),
  withSetting('retention by time', { retentionMs: 20_000 }, ['retention.ms=20000']),
];

/**
 * Compaction together with the other steps, first with batches that have only one possible
 * encoding.
 */
const compactions: readonly Setting[] = [
  {
    ...withSetting(
      'compaction',
      { cleanupCompact: true, cleanupDelete: false, retentionMs: -1, deleteRetentionMs: 20_000 },
      ['cleanup.policy=compact', 'delete.retention.ms=20000'],
    ),
    steps: { compacts: true, codecs: [Compression.none] },
  },
  {
    ...withSetting(
      'compaction and retention, young records',
      {
        cleanupCompact: true,
        retentionBytes: 60_000,
        retentionMs: -1,
        minCompactionLagMs: 30_000,
        deleteRetentionMs: 0,
      },
      [
        'cleanup.policy=compact,delete',
        'retention.bytes=60000',
        'retention.ms=-1',
        'min.compaction.lag.ms=30000',
        'delete.retention.ms=0',
      ],
    ),
    steps: { compacts: true, codecs: [Compression.none] },
  },
  {
    name: 'compaction of all codecs',
    ours: { ...common.ours, segmentBytes: 10_000_000, cleanupCompact: true, cleanupDelete: false },
    theirs: [...common.theirs, 'internal.segment.bytes=10000000', 'cleanup.policy=compact'],
    steps: { compacts: true },
    comparesFiles: false,
  },
  {
    ...withSetting(
      'compaction, LogAppendTime',
      { cleanupCompact: true, cleanupDelete: false, timestampType: 'LogAppendTime' },
      ['cleanup.policy=compact', 'message.timestamp.type=LogAppendTime'],
    ),
    steps: { compacts: true, codecs: [Compression.none] },
  },
];

function withSetting(name: string, ours: Partial<LogConfig>, theirs: readonly string[]): Setting {
  return { name, ours: { ...common.ours, ...ours }, theirs: [...common.theirs, ...theirs] };
}

export async function runLogFormat(seed = 20_260_401): Promise<Check[]> {
  const jars = await java();
  if (!jars.ok) return [notRun(jars.missing)];
  const source = join(import.meta.dirname, 'LogTwin.java');
  const classes = await javaClasses('log-format', [source], jars.value);
  if (!classes.ok) return [notRun(classes.missing)];
  const folder = temporaryFolder('log-format');
  const checks: Check[] = [];
  for (const [index, setting] of [...settings, ...compactions].entries()) {
    const directory = join(folder, String(index));
    checks.push(await compareWithApache(setting, seed + index, directory, classes.value));
  }
  checks.push(...(await dumpChecks(seed, join(folder, 'dump/twin-0'))));
  return checks;
}

async function compareWithApache(
  setting: Setting,
  seed: number,
  directory: string,
  classes: string,
): Promise<Check> {
  const name = `the same bytes as Apache’s log: ${setting.name} (seed ${seed})`;
  mkdirSync(join(directory, 'theirs'), { recursive: true });
  const ourDirectory = join(directory, 'ours/twin-0');
  const twin = new Twin(ourDirectory, setting.ours, START_MS);
  const random = new RandomSteps(seed, START_MS, setting.steps);
  const steps: Step[] = [];
  const ours: string[] = [];
  for (let count = 0; count < STEPS; count++) {
    const step = random.next(twin.log);
    steps.push(step);
    ours.push(await twin.take(step));
  }
  const { endOffset } = twin.log;
  await twin.close();

  const script = join(directory, 'script');
  writeFileSync(script, encodeScript(START_MS, steps));
  const theirDirectory = join(directory, 'theirs/twin-0');
  const args = [script, theirDirectory, ...setting.theirs];
  const result = await runJava('LogTwin', args, { classes: [classes] });
  if (result.status !== 0) return { name, passed: false, detail: result.stderr.slice(0, 2000) };
  const differences = differentAnswers(ours, result.stdout.trimEnd().split('\n'));
  if (setting.comparesFiles !== false) {
    differences.push(...compareDirectories(ourDirectory, theirDirectory, endOffset));
  }
  return {
    name,
    passed: differences.length === 0,
    detail:
      differences.length === 0
        ? `${STEPS} steps, ${endOffset} offsets`
        : differences.slice(0, SHOWN_MAX).join('\n'),
  };
}

function differentAnswers(ours: readonly string[], theirs: readonly string[]): string[] {
  const differences: string[] = [];
  for (const [index, our] of ours.entries()) {
    const their = theirs[index] ?? 'nothing';
    if (our !== their) differences.push(`step ${index}: ours ${our}, theirs ${their}`);
  }
  return differences;
}

async function dumpChecks(seed: number, directory: string): Promise<Check[]> {
  const twin = new Twin(directory, common.ours, START_MS);
  const random = new RandomSteps(seed, START_MS, { gapless: true });
  for (let count = 0; count < 3 * STEPS; count++) await twin.take(random.next(twin.log));
  const recordCount = twin.log.endOffset - twin.log.segments.first.baseOffset;
  await twin.close();
  const checks: Check[] = [];
  const ways: readonly (readonly string[])[] = [
    ['--deep-iteration', '--print-data-log'],
    ['--verify-index-only'],
    ['--index-sanity-check'],
  ];
  for (const flags of ways) {
    const dump = await dumpDirectory(directory, flags);
    const complaints = [...dump.complaints];
    if (flags.includes('--deep-iteration') && dump.recordCount !== recordCount) {
      complaints.push(`${dump.recordCount} records where ${recordCount} are`);
    }
    if (dump.producerCount === 0) complaints.push('no producer in any snapshot');
    if (dump.abortedCount === 0) complaints.push('no aborted transaction in any index');
    const seen =
      `${dump.recordCount} records, ${dump.producerCount} producers, ` +
      `${dump.abortedCount} aborted transactions`;
    checks.push({
      name: `DumpLogSegments ${flags.join(' ')} is content (seed ${seed})`,
      passed: complaints.length === 0,
      detail: complaints.length === 0 ? seen : complaints.slice(0, SHOWN_MAX).join('\n'),
    });
  }
  return checks;
}

function notRun(missing: string): Check {
  return { name: 'log format', passed: false, detail: `not run: ${missing}`, missing };
}

if (import.meta.main) {
  const seed = process.argv[2] === undefined ? undefined : Number(process.argv[2]);
  const checks = await runLogFormat(seed);
  for (const { name, passed, detail } of checks) {
    console.log(`${passed ? 'ok    ' : 'FAILED'} ${name}: ${detail}`);
  }
  if (checks.some((check) => !check.passed)) process.exitCode = 1;
}
