/** The command line that the commands of all tiers share: words choose parts. */
import { type ParseArgsOptionsConfig, parseArgs } from 'node:util';
import { readFigures, storedFiguresFile } from './figures.ts';
import { isChosenBy, type Part } from './part.ts';
import { longestFirst } from './queue.ts';
import { lineOf, type RunOptions, runParts } from './run-parts.ts';

const sharedOptions = {
  list: { type: 'boolean', default: false },
  repeat: { type: 'string', default: '1' },
} as const;

interface Choice {
  readonly positionals: readonly string[];
  readonly values: { readonly list: boolean; readonly repeat: string };
}

/** Reads the command line, with the shared options and these further ones. */
export function parseChoice<const Further extends ParseArgsOptionsConfig>(further: Further) {
  const options = { ...sharedOptions, ...further };
  try {
    return parseArgs({ allowPositionals: true, options });
  } catch (error) {
    const names = Object.keys(options).map((name) => `--${name}`);
    const reason = error instanceof Error ? error.message.split('. ')[0] : error;
    return refuse(`${reason}. The options are ${names.join(', ')}; CONTRIBUTING.md explains them.`);
  }
}

/** Runs or lists the chosen parts, and returns the exit code. */
export async function runChosen(
  parts: readonly Part[],
  { positionals: words, values }: Choice,
  { budgetMinutes, ...options }: RunOptions,
): Promise<number> {
  const chosen = choose(parts, words);
  const times = wholeNumber('repeat', values.repeat);
  if (values.list) {
    const figures = readFigures(storedFiguresFile);
    for (const { name } of longestFirst(chosen, figures)) {
      const figure = figures.get(name);
      console.log(
        figure === undefined ? `${'not measured'.padEnd(22)}${name}` : lineOf(name, figure),
      );
    }
    return 0;
  }
  const isWhole = words.length === 0 && times === 1 && budgetMinutes !== undefined;
  return runParts(repeated(chosen, times), isWhole ? { ...options, budgetMinutes } : options);
}

/** Without words, all parts are chosen. */
export function choose(parts: readonly Part[], words: readonly string[]): readonly Part[] {
  const unknown = words.filter((word) => !parts.some((part) => isChosenBy(word, part)));
  if (unknown.length > 0) refuse(`There is no part ${unknown.join(', ')}. --list names them.`);
  return parts.filter((part) => words.length === 0 || words.some((word) => isChosenBy(word, part)));
}

export function wholeNumber(option: string, text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  return refuse(`--${option} takes a whole number of at most 9 digits, not ${text}.`);
}

export function refuse(message: string): never {
  console.error(message);
  return process.exit(2);
}

/** The copies run side by side, which is the load that shows a flaky test. All must pass. */
function repeated(parts: readonly Part[], times: number): readonly Part[] {
  if (times === 1) return parts;
  return Array.from({ length: times }).flatMap((_, index) =>
    parts.map((part) => ({ ...part, name: `${part.name} (${index + 1})` })),
  );
}
