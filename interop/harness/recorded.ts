/**
 * Keeps what Apache Kafka answers to a fixed list of cases in `vectors/answers`, so that a short run
 * need not start it. `--all` asks Apache Kafka itself, and `--record` also stores its answers.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { APACHE_VERSION } from './programs/cache.ts';
import type { SuiteOptions } from './suite.ts';

interface Question<Answers> {
  /** The name of the file, without its suffix. */
  readonly name: string;
  /** All that the answers depend on, beside the release of Apache Kafka. Functions count by their text. */
  readonly cases: unknown;
  /** Returns what JSON can hold. */
  readonly ask: () => Promise<Answers>;
}

interface Recording<Answers> {
  readonly release: string;
  readonly cases: string;
  readonly answers: Answers;
}

export async function answersOfApache<Answers>(
  { all, record }: Pick<SuiteOptions, 'all' | 'record'>,
  { name, cases, ask }: Question<Answers>,
  folder: string = join(import.meta.dirname, '../../vectors/answers'),
): Promise<Answers> {
  const file = join(folder, `${name}.json`);
  const about = { release: APACHE_VERSION, cases: digestOf(cases) };
  if (record) {
    const recording: Recording<Answers> = { ...about, answers: await ask() };
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `${JSON.stringify(recording, null, 1)}\n`);
    return recording.answers;
  }
  if (all) return ask();
  const stored: Recording<Answers> | undefined = existsSync(file)
    ? JSON.parse(readFileSync(file, 'utf8'))
    : undefined;
  if (stored?.release === about.release && stored.cases === about.cases) return stored.answers;
  throw new Error(
    `${file} has no answers of Apache Kafka ${APACHE_VERSION} to the present cases. Run this suite with --record.`,
  );
}

function digestOf(cases: unknown): string {
  const text = JSON.stringify(cases, (_, value: unknown) =>
    // Neither the formatter nor the line ends of a checkout change the digest.
    typeof value === 'function' || value instanceof RegExp
      ? String(value).replaceAll(/\s/g, '')
      : value,
  );
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}
