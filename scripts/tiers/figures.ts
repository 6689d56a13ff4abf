/** The measured time of each part. `figures.tsv` has those by which runs are scheduled. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Figure {
  /** From start to end, beside the other parts of a run. */
  readonly seconds: number;
  /** Of the part and of the processes that it has waited for. */
  readonly cpuSeconds: number;
}

export type Figures = ReadonlyMap<string, Figure>;

export const storedFiguresFile: string = join(import.meta.dirname, 'figures.tsv');

export function readFigures(file: string): Figures {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').trim().split(/\r?\n/).slice(1) : [];
  return new Map(
    lines.map((line) => {
      const [name = '', seconds, cpuSeconds] = line.split('\t');
      return [name, { seconds: Number(seconds), cpuSeconds: Number(cpuSeconds) }];
    }),
  );
}

export function writeFigures(file: string, figures: Figures): void {
  const lines = Array.from(
    figures,
    ([name, { seconds, cpuSeconds }]) =>
      `${name}\t${Math.ceil(seconds)}\t${Math.ceil(cpuSeconds)}\n`,
  );
  writeFileSync(file, `part\tseconds\tcpu seconds\n${lines.toSorted().join('')}`);
}
