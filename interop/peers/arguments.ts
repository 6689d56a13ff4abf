/**
 * The command line options of the JavaScript programs, and the lines that they read and write. The
 * programs in other languages have the same options.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';

export interface PeerArguments {
  readonly action: 'produce' | 'consume';
  readonly bootstrap: string;
  readonly topic: string;
  readonly codec: string;
  readonly file: string;
  readonly group: string;
  readonly protocol: string;
  readonly count: number;
  readonly out: string;
}

export function peerArguments(): PeerArguments {
  const text = { type: 'string', default: '' } as const;
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      ...{ bootstrap: text, topic: text, file: text, group: text, out: text },
      codec: { type: 'string', default: 'none' },
      protocol: { type: 'string', default: 'classic' },
      count: { type: 'string', default: '0' },
    },
  });
  const action = positionals[0] === 'produce' ? 'produce' : 'consume';
  return { action, ...values, count: Number(values.count) };
}

/** The lines of a file, as bytes. */
export function readLines(file: string): Buffer[] {
  const text = readFileSync(file);
  const lines: Buffer[] = [];
  for (let start = 0; start < text.length;) {
    const end = text.indexOf(10, start);
    lines.push(text.subarray(start, end));
    start = end + 1;
  }
  return lines;
}

/** Writes records as lines, and reports when there are enough. */
export class LineFile {
  readonly #file: string;
  readonly #count: number;
  readonly #parts: Buffer[] = [];

  constructor(file: string, count: number) {
    this.#file = file;
    this.#count = count;
  }

  get isFull(): boolean {
    return this.#parts.length >= 2 * this.#count;
  }

  write(line: Buffer): void {
    this.#parts.push(line, lineEnd);
  }

  close(): void {
    writeFileSync(this.#file, Buffer.concat(this.#parts));
  }
}

const lineEnd = Buffer.from('\n');
