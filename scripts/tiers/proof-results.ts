/** The last result of each proof, with its commit. `proofs.tsv` has those that the manual shows. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Outcome } from './part-process.ts';

/** `incomplete`: the machine lacked a tool for some of its checks. */
type Verdict = 'passed' | 'incomplete' | 'failed';

export interface ProofResult {
  readonly verdict: Verdict;
  readonly commit: string;
  /** The last commit that had changed the product, and not only tests or pages. */
  readonly product: string;
  /** Such as 2027-01-03. */
  readonly date: string;
  readonly seed: number;
}

export type ProofResults = ReadonlyMap<string, ProofResult>;

export const storedResultsFile: string = join(import.meta.dirname, 'proofs.tsv');

export function proofVerdictOf({ type, missing }: Pick<Outcome, 'type' | 'missing'>): Verdict {
  if (type === 'failed') return 'failed';
  return type === 'passed' && missing.length === 0 ? 'passed' : 'incomplete';
}

export function readResults(file: string): ProofResults {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').trim().split(/\r?\n/).slice(1) : [];
  return new Map(
    lines.map((line) => {
      const [name = '', word, commit = '', product = '', date = '', seed] = line.split('\t');
      const verdict = word === 'passed' || word === 'incomplete' ? word : 'failed';
      return [name, { verdict, commit, product, date, seed: Number(seed) }];
    }),
  );
}

export function writeResults(file: string, results: ProofResults): void {
  const lines = Array.from(
    results,
    ([name, { verdict, commit, product, date, seed }]) =>
      `${[name, verdict, commit, product, date, seed].join('\t')}\n`,
  );
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `proof\tresult\tcommit\tproduct\tdate\tseed\n${lines.toSorted().join('')}`);
}
