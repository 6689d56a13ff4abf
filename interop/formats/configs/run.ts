/**
 * Compares our configs with Kafka's: the definitions, and a running Apache broker with our own
 * decisions.
 *
 * Can be run alone with `node interop/formats/configs/run.ts`.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeKind } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { classPathOf, quickJava } from '../../harness/programs/java.ts';
import { java, javaClasses } from '../../harness/programs/toolchains.ts';
import {
  compareDefinitions,
  compareReadings,
  compareSynonyms,
  type KafkaFact,
  sampleTexts,
} from './definitions.ts';
import { compareLive } from './live.ts';
import { nodeFiles, randomTexts } from './node-cases.ts';
import { compareStarts, compareSyntax, type KafkaNode } from './nodes.ts';

export interface Check {
  readonly name: string;
  readonly passed: boolean;
  readonly detail: string;
  /** What is missing on this machine, if the check could not run. */
  readonly missing?: string;
}

const SHOWN_MAX = 12;
const TEXT_SEED = 20_260_401;
const TEXT_COUNT = 3000;
const QUIET = '-Dorg.slf4j.simpleLogger.defaultLogLevel=error';

export async function runConfigs(): Promise<Check[]> {
  const jars = await java();
  if (!jars.ok) return [{ name: 'configs', passed: true, detail: '', missing: jars.missing }];
  const programs = ['ConfigDefinitions.java', 'NodeSettings.java'];
  const sources = programs.map((program) => join(import.meta.dirname, program));
  const classes = await javaClasses('configs', sources, jars.value);
  if (!classes.ok) return [{ name: 'configs', passed: true, detail: '', missing: classes.missing }];
  const classPath = classPathOf(jars.value, classes.value);
  const facts = await ask<KafkaFact>(classPath, 'ConfigDefinitions', sampleTexts);
  const texts = [...nodeFiles, ...(await randomTexts(TEXT_SEED, TEXT_COUNT))];
  const lines = texts.map((text) => Buffer.from(text).toString('base64'));
  const nodes = await ask<KafkaNode>(classPath, 'NodeSettings', lines);
  const readings = compareReadings(facts);
  const definitions = facts.filter(({ kind }) => kind === 'definition').length;
  const synonyms = facts.filter(({ kind }) => kind === 'synonyms').length;
  return [
    check(
      'definitions of settings are those of Kafka',
      `${definitions} settings`,
      compareDefinitions(facts),
    ),
    check('texts are read as Kafka reads them', `${readings.count} texts`, readings.found),
    check('synonyms are those of Kafka', `${synonyms} settings`, compareSynonyms(facts)),
    check(
      'files are read as Java reads them',
      `${texts.length} files`,
      compareSyntax(texts, nodes),
    ),
    check(
      'nodes start, or not, as those of Kafka',
      `${nodeFiles.length} files`,
      compareStarts(nodeFiles, nodes),
    ),
    ...(await compareRunning('apache')),
    ...(await compareRunning('odradek')),
  ];
}

/** If a broker does not start, that is a failed check, and the others still run. */
async function compareRunning(kind: NodeKind): Promise<Check[]> {
  try {
    return await compareLive(kind, check);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return [check(`a running ${kind} broker can be asked`, '', [reason])];
  }
}

export type MakeCheck = (name: string, count: string, differences: readonly string[]) => Check;

const check: MakeCheck = (name, count, differences) => ({
  name,
  passed: differences.length === 0,
  detail:
    differences.length === 0
      ? count
      : `${differences.length} differences: ${differences.slice(0, SHOWN_MAX).join('; ')}`,
});

/** Passes lines to a Java program in a file, and returns its answers, one for each line. */
async function ask<Answer>(
  classPath: string,
  program: string,
  lines: readonly string[],
): Promise<Answer[]> {
  const folder = temporaryFolder('configs');
  mkdirSync(folder, { recursive: true });
  const [questions, stdoutFile] = [join(folder, 'questions'), join(folder, 'answers')];
  writeFileSync(questions, `${lines.join('\n')}\n`);
  const args = [...quickJava(), QUIET, '-cp', classPath, program, questions];
  await runOrThrow('java', args, { stdoutFile, timeoutMs: 120_000 });
  const answers = readFileSync(stdoutFile, 'utf8').split('\n');
  // The classes also log to the output. Answers start with a brace.
  return answers.filter((line) => line.startsWith('{')).map((line) => JSON.parse(line) as Answer);
}

if (import.meta.main) {
  for (const { name, passed, detail, missing } of await runConfigs()) {
    const word = missing === undefined ? (passed ? 'ok     ' : 'FAILED ') : 'not run';
    console.log(`${word} ${name}: ${missing ?? detail}`);
    if (!passed) process.exitCode = 1;
  }
}
