/** Scores a run, and compares its survivors with those that are known to change no behaviour. */
import type { Mutant } from './mutants.ts';
import type { Kill } from './worker/protocol.ts';

export interface Result {
  readonly mutant: Mutant;
  /** Undefined if it survived. */
  readonly kill: Kill | undefined;
  readonly isReached: boolean;
}

/** An entry of `areas/NAME.json`. */
export interface Equivalents {
  /** Why no test can tell these mutants from the source. */
  readonly reason: string;
  /** Their keys. */
  readonly mutants: readonly string[];
}

interface Report {
  readonly lines: readonly string[];
  readonly isPassed: boolean;
}

/** `listedKeys` are those of the equivalent mutants in the files that were mutated. */
export function report(
  folder: string,
  results: readonly Result[],
  listedKeys: readonly string[],
): Report {
  const listed = new Set(listedKeys);
  const byKey = new Map(results.map((result) => [result.mutant.key, result]));
  const survivors = results
    .filter(({ kill, mutant }) => kill === undefined && !listed.has(mutant.key))
    .map(({ mutant: { file, line, key }, isReached }) => {
      const state = isReached ? 'survived' : 'no test reaches it';
      return `${folder}/${file}:${line}: ${state}\n    ${JSON.stringify(key)}`;
    });
  const stale = listedKeys.flatMap((key) => {
    const result = byKey.get(key);
    if (result !== undefined && result.kill === undefined) return [];
    const why = result?.kill === undefined ? 'no such mutant' : `killed by ${causeOf(result.kill)}`;
    return [`listed as equivalent, but ${why}\n    ${JSON.stringify(key)}`];
  });
  const files = Map.groupBy(results, ({ mutant }) => mutant.file);
  const causes = Map.groupBy(
    results.flatMap(({ kill }) => kill ?? []),
    ({ by }) => by,
  );
  const lines = [
    ...survivors,
    ...stale,
    '',
    row(['mutants', 'killed', 'equivalent', 'survived', 'score'], ''),
    ...Array.from(files, ([file, own]) => scoreRow(file, own, listed)),
    scoreRow(folder, results, listed),
    `killed by: ${Array.from(causes, ([by, all]) => `${by} ${all.length}`).join(', ') || 'nothing'}`,
  ];
  return { lines, isPassed: survivors.length === 0 && stale.length === 0 };
}

/** The score leaves equivalent mutants out. */
function scoreRow(name: string, results: readonly Result[], listed: ReadonlySet<string>): string {
  const alive = results.filter(({ kill }) => kill === undefined);
  const killed = results.length - alive.length;
  const survived = alive.filter(({ mutant }) => !listed.has(mutant.key)).length;
  const permille = survived === 0 ? 1000 : Math.floor((1000 * killed) / (killed + survived));
  const score = `${(permille / 10).toFixed(1)}%`;
  return row([results.length, killed, alive.length - survived, survived, score], name);
}

function row(cells: readonly (number | string)[], name: string): string {
  return `${cells.map((cell) => String(cell).padStart(11)).join('')}  ${name}`.trimEnd();
}

function causeOf({ by, test }: Kill): string {
  return test === undefined ? by : `${by} in "${test}"`;
}
