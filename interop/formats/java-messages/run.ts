/**
 * Compares our messages with Kafka's own classes, for every message and version: we read what Java
 * writes and encode it to the same bytes, and the other way round; each value has Kafka's field
 * name; and our definitions are equal to Kafka's descriptions.
 *
 * Can be run alone with `node interop/formats/java-messages/run.ts [seed]`.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeFrom, encode, Reader } from '@odradek/wire';
import { type AnyMessage, allMessages, arbitraryMessage, definitions } from '@odradek/wire/samples';
import * as fc from 'fast-check';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { classPathOf, quickJava } from '../../harness/programs/java.ts';
import { apacheLibs, java, javaClasses } from '../../harness/programs/toolchains.ts';
import { compareDefinitions } from './definitions.ts';
import { compareWithJson, parseExact } from './json-view.ts';
import { readKafkaMessages } from './kafka-json.ts';
import { type Answer, type Question, questionBytes, readAnswers } from './questions.ts';

interface Check {
  readonly name: string;
  readonly passed: boolean;
  readonly detail: string;
  /** What is missing on this machine. The check has not passed then. */
  readonly missing?: string;
}

const MESSAGES_EACH_WAY = 4;
const SHOWN_MAX = 12;

interface Asked extends AnyMessage {
  readonly question: Question;
}

export async function runJavaMessages(seed = 20_260_401): Promise<Check[]> {
  const jars = await java();
  if (!jars.ok) return [notRun(jars.missing)];
  const source = join(import.meta.dirname, 'JavaMessages.java');
  const classes = await javaClasses('java-messages', [source], jars.value);
  if (!classes.ok) return [notRun(classes.missing)];
  const questions = allMessages().map((message) => questionsAbout(message, seed));
  const asked = (await Promise.all(questions)).flat();
  const answers = await ask(asked, classPathOf(jars.value, classes.value));
  const kafka = readKafkaMessages(apacheLibs());
  const count = `${definitions.length} definitions`;
  return [
    check('definitions are those of Kafka', count, compareDefinitions(definitions, kafka)),
    ...checkAnswers(asked, answers),
  ];
}

async function questionsAbout(message: AnyMessage, seed: number): Promise<Asked[]> {
  const { definition, version } = message;
  const options = { seed, numRuns: MESSAGES_EACH_WAY };
  const ours = await fc.sample(arbitraryMessage(definition, version), options);
  const random = Array.from({ length: MESSAGES_EACH_WAY }, (_, index) => seed + index);
  return [
    ...ours.map((value): Asked => {
      return {
        ...message,
        question: { type: 'decode', bytes: encode(definition, version, value) },
      };
    }),
    ...random.map((n): Asked => ({ ...message, question: { type: 'random', seed: n } })),
    { ...message, question: { type: 'empty' } },
  ];
}

async function ask(asked: readonly Asked[], classPath: string): Promise<Answer[]> {
  const folder = temporaryFolder('java-messages');
  mkdirSync(folder, { recursive: true });
  const [stdinFile, stdoutFile] = [join(folder, 'questions'), join(folder, 'answers')];
  const questions = asked.map(({ definition, version, question }) =>
    questionBytes(definition.name, version, question),
  );
  writeFileSync(stdinFile, Buffer.concat(questions));
  const args = [...quickJava(), '-cp', classPath, 'JavaMessages'];
  await runOrThrow('java', args, { stdinFile, stdoutFile, timeoutMs: 180_000 });
  return [...readAnswers(readFileSync(stdoutFile))];
}

function checkAnswers(asked: readonly Asked[], answers: readonly Answer[]): Check[] {
  const faults: Record<Question['type'], string[]> = { decode: [], random: [], empty: [] };
  const counts: Record<Question['type'], number> = { decode: 0, random: 0, empty: 0 };
  const names: string[] = [];
  for (const [index, message] of asked.entries()) {
    const { type } = message.question;
    const answer = answers[index];
    counts[type]++;
    if (answer === undefined || !answer.ok) {
      faults[type].push(`${title(message)}: ${answer?.error ?? 'no answer'}`);
      continue;
    }
    try {
      faults[type].push(...bytesFaults(message, answer.bytes, answer.given));
      names.push(...namesFaults(message, answer.bytes, answer.json));
    } catch (error) {
      faults[type].push(`${title(message)}: ${error} in ${answer.bytes.toString('hex')}`);
    }
  }
  return [
    check('what we write, Java reads and writes', `${counts.decode} messages`, faults.decode),
    check('what Java writes, we read and write', `${counts.random} messages`, faults.random),
    check('a message with nothing set', `${counts.empty} messages`, faults.empty),
    check('values stand under their names', `${asked.length} messages`, names),
  ];
}

/** We must encode the same bytes as Kafka's class, whoever wrote the message first. */
function bytesFaults(message: Asked, bytes: Buffer, given: Buffer): string[] {
  const { definition, version, question } = message;
  if (question.type === 'empty') {
    return differ(message, encode(definition, version, {}), bytes);
  }
  if (question.type === 'decode') return differ(message, question.bytes, bytes);
  return [given, bytes].flatMap((source) => {
    const reader = new Reader(source);
    const again = encode(definition, version, decodeFrom(reader, definition, version));
    const left = reader.remaining === 0 ? [] : [`${title(message)}: ${reader.remaining} left`];
    return [...left, ...differ(message, again, bytes)];
  });
}

function namesFaults(message: Asked, bytes: Buffer, json: string): string[] {
  if (json === '') return [];
  const { definition, version } = message;
  const ours = decodeFrom(new Reader(bytes), definition, version);
  const faults = compareWithJson(definition.fields, ours, parseExact(json), definition.name);
  return faults.map((fault) => `v${version} of ${fault}`);
}

function differ(message: Asked, ours: Buffer, theirs: Buffer): string[] {
  if (ours.equals(theirs)) return [];
  return [`${title(message)}: ${ours.toString('hex')}, by Java ${theirs.toString('hex')}`];
}

function title({ definition, version }: AnyMessage): string {
  return `${definition.name} v${version}`;
}

function notRun(missing: string): Check {
  return { name: 'messages of Java', passed: false, detail: missing, missing };
}

function check(name: string, count: string, faults: readonly string[]): Check {
  const shown = faults.slice(0, SHOWN_MAX).join('\n');
  const detail = faults.length === 0 ? count : `${faults.length} faults:\n${shown}`;
  return { name, passed: faults.length === 0, detail };
}

if (import.meta.main) {
  const seed = process.argv[2];
  const checks = await runJavaMessages(seed === undefined ? undefined : Number(seed));
  for (const { name, passed, detail, missing } of checks) {
    console.log(`${missing === undefined ? (passed ? 'ok' : 'FAILED') : 'not run'}  ${name}`);
    console.log(missing ?? detail);
  }
  process.exitCode = checks.every(({ passed, missing }) => passed || missing !== undefined) ? 0 : 1;
}
