/**
 * Intended differences from KafkaJS: those of its tests that fail with our client, with a reason
 * for each.
 *
 * `differences.tsv` starts with the reasons, each with a keyword. Then there is a line for each
 * test: its file, its name and the keyword.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

interface Differences {
  /** The reason for a known failure. Undefined if the test should pass, or fails differently. */
  reasonFor(file: string, test: string, failure: string): string | undefined;
}

/** A different error message is accepted, but a missing error is not. */
const WORDS = 'words';
const noRefusal = /instead of rejected|did not throw/;

export function readDifferences(): Differences {
  const reasons = new Map<string, string>();
  const tests = new Map<string, string>();
  const text = readFileSync(join(import.meta.dirname, 'differences.tsv'), 'utf8');
  for (const line of text.split('\n').filter((each) => each !== '')) {
    const [first = '', second = '', third] = line.split('\t');
    if (third === undefined) reasons.set(first, second);
    else tests.set(keyOf(first, second), third);
  }
  for (const [test, word] of tests) {
    if (!reasons.has(word)) throw new Error(`differences.tsv: no reason "${word}" for ${test}`);
  }
  return {
    reasonFor: (file, test, failure) => {
      const word = tests.get(keyOf(file, test)) ?? '';
      return word === WORDS && noRefusal.test(failure) ? undefined : reasons.get(word);
    },
  };
}

function keyOf(file: string, test: string): string {
  return `${file}\t${test}`;
}
