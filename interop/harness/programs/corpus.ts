/**
 * A text of more than 100,000 lines that exists on every machine after installation: type
 * declarations, programs and README files of installed packages, in a fixed order. It has empty
 * lines, long lines and many scripts.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

export interface Corpus {
  readonly file: string;
  readonly lineCount: number;
  readonly text: Buffer;
}

const LINES_MIN = 100_000;
/** Below the default limits of all clients. */
const LINE_BYTES_MAX = 200_000;
const textFile = /\.(d\.ts|d\.cts|js|md)$/;
const sources = ['@biomejs/biome', 'fast-check', 'undici-types', 'typescript', '@types/node'];

/** Writes the text to `file`. */
export function writeCorpus(file: string): Corpus {
  const require = createRequire(import.meta.url);
  const parts: Buffer[] = [];
  let lineCount = 0;
  for (const path of sources.flatMap((name) =>
    textFiles(dirname(require.resolve(`${name}/package.json`))),
  )) {
    if (lineCount >= LINES_MIN) break;
    const part = asLines(readFileSync(path));
    if (part === undefined) continue;
    parts.push(part);
    lineCount += countLines(part);
  }
  const text = Buffer.concat(parts);
  if (lineCount < LINES_MIN) throw new Error(`the text has only ${lineCount} lines`);
  writeFileSync(file, text);
  return { file, lineCount, text };
}

/** The position after the first `count` lines. */
export function endOfLine(text: Buffer, count: number): number {
  let position = 0;
  for (let line = 0; line < count; line++) position = text.indexOf(10, position) + 1;
  return position;
}

function textFiles(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && textFile.test(entry.name))
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => !path.slice(folder.length).includes('node_modules'))
    .sort();
}

/**
 * Returns the text if line-based clients can reproduce it, with a line feed at the end. Texts with
 * carriage returns are skipped, because Apache's console producer treats them as line ends.
 */
function asLines(text: Buffer): Buffer | undefined {
  if (text.length === 0 || text.includes(13)) return undefined;
  const whole = text.at(-1) === 10 ? text : Buffer.concat([text, Buffer.from('\n')]);
  for (let start = 0; start < whole.length;) {
    const end = whole.indexOf(10, start);
    if (end - start > LINE_BYTES_MAX) return undefined;
    start = end + 1;
  }
  return whole;
}

function countLines(text: Buffer): number {
  let count = 0;
  for (let at = text.indexOf(10); at >= 0; at = text.indexOf(10, at + 1)) count++;
  return count;
}
