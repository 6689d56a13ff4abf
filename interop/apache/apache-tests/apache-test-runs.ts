/**
 * Runs classes of Apache Kafka's own tests, several in one JVM, because starting it takes longer
 * than most tests. `apache-tests/README.md` describes the options.
 */
import { existsSync, mkdirSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { type NodeKind, scripts } from '../../harness/brokers/nodes.ts';
import { run } from '../../harness/programs/command.ts';
import { readReports, type TestCase } from './test-reports.ts';

interface TestRun {
  readonly classes: readonly string[];
  /** Only these methods, as `class#method`. */
  readonly methods: readonly string[] | undefined;
  /** The folder for reports, settings, logs and data. */
  readonly place: string;
  readonly classPath: string;
  readonly kind: NodeKind;
}

const nodeHost = join(import.meta.dirname, 'node-host.ts');
const CLASS_TIMEOUT_MS = 1_500_000;
const TEST_TIMEOUT = '180s';

/**
 * Whether a class expects producer ids that count from 0. It needs a JVM without the other classes,
 * since one of those accepts no setting that Kafka does not have.
 */
export function needsCountedIds(name: string): boolean {
  return /\.(AllocateProducerIdsRequestTest|ProducerIntegrationTest)$/.test(name);
}

export async function runTests(tests: TestRun): Promise<readonly TestCase[]> {
  const reports = join(tests.place, 'reports');
  mkdirSync(reports, { recursive: true });
  const env = { PATH: dirname(process.execPath) + delimiter + (process.env['PATH'] ?? '') };
  const timeoutMs = CLASS_TIMEOUT_MS * tests.classes.length;
  const args = [...kitArguments(tests), ...consoleArguments(tests, reports)];
  const result = await run('java', args, { cwd: scripts, env, timeoutMs });
  const cases = existsSync(reports) ? readReports(reports) : [];
  const explained = result.status === 0 || cases.some(({ outcome }) => outcome === 'failed');
  if (explained && cases.length > 0) return cases;
  const said = (result.stderr + result.stdout).trim().slice(-400).replaceAll(/\s+/g, ' ');
  const reason = `the run ended with ${result.status}: ${said}`;
  const missing = tests.classes.filter(
    (name) => !cases.some(({ method }) => method.startsWith(`${name}#`)),
  );
  const failed = missing.map((name): TestCase => {
    const method = `${name}#(whole class)`;
    return { method, invocation: '', outcome: 'failed', reason, seconds: 0 };
  });
  return [...cases, ...failed];
}

/** How the test kit formats and starts nodes. It replaces the names between percent signs. */
function kitArguments({ kind, classes, classPath, place }: TestRun): readonly string[] {
  const args = ['-Xmx1500m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
  args.push('-XX:+EnableDynamicAgentLoading');
  // With two cores, Java has no common pool, and starts a thread for each async task. Apache's search
  // for leaked threads ignores only those of the pool.
  args.push('-Djava.util.concurrent.ForkJoinPool.common.parallelism=3');
  args.push(`-Dkut.dir=${place}`);
  const formatArgs = 'format -t %CLUSTER% -c %CONF% --ignore-formatted %EXTRA%';
  if (kind === 'odradek') {
    args.push('-Dkut.no-plug-ins=true');
    if (classes.some(needsCountedIds)) args.push('-Dkut.counted-ids=true');
    // The scripts of another installation are tested with separate processes.
    if (process.env['ODRADEK_BIN'] === undefined) {
      return [...args, `-Dkut.host=${process.execPath} ${nodeHost}`];
    }
    args.push('-Dkut.start=./kafka-server-start.sh %CONF%');
    return [...args, `-Dkut.format=./kafka-storage.sh ${formatArgs}`];
  }
  const flags = '-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1';
  const node = `java ${flags} -cp ${classPath}`;
  args.push(`-Dkut.start=${node} kafka.Kafka %CONF%`);
  return [...args, `-Dkut.format=${node} kafka.tools.StorageTool ${formatArgs}`];
}

function consoleArguments(
  { classes, methods, classPath }: TestRun,
  reports: string,
): readonly string[] {
  const args = ['-cp', classPath, 'org.junit.platform.console.ConsoleLauncher', 'execute'];
  args.push('--config', 'junit.jupiter.extensions.autodetection.enabled=true');
  args.push('--config', `junit.jupiter.execution.timeout.default=${TEST_TIMEOUT}`);
  args.push('--disable-banner', '--disable-ansi-colors', '--details', 'none');
  args.push('--reports-dir', reports);
  for (const name of classes) args.push('--select-class', name);
  if (methods !== undefined) {
    const names = methods.map((name) => name.replaceAll('.', '\\.'));
    args.push('--include-methodname', `(${names.join('|')})(\\(.*\\))?`);
  }
  return args;
}
