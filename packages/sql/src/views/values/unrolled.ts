/**
 * Calls a list of closures without a loop. V8 learns what a call meets for each place in the source, so a loop
 * that serves all queries meets everything, and inlines nothing. A function with a source of its own has its
 * closures as constants, and is compiled in one piece with all that they call. The source has only their numbers.
 */
import type { Row, Value } from './value.ts';

/** Makes each source unique, since V8 would share one that it has seen. */
let sourceCount = 0;

/** A row with the result of each. */
export function rowOf<Input>(parts: readonly ((input: Input) => Value)[]): (input: Input) => Row {
  // An array that begins with `null` has room for any value. Others change their form with each kind.
  const blank = `const row = [${parts.map(() => 'none')}];`;
  return unrolled(parts, blank, (part, index) => `row[${index}] = ${part}(a);`, 'return row;');
}

/** A row with these columns of another. */
export function picker(indexes: readonly number[]): (row: Row) => Row {
  return rowOf(indexes.map((index) => (row: Row) => row[index] ?? null));
}

/** Stops at the first that is not true. */
export function allOf(parts: readonly ((row: Row) => Value)[]): (row: Row) => boolean {
  return unrolled(parts, '', (part) => `if (${part}(a) !== true) return false;`, 'return true;');
}

/** Calls each with the same arguments. */
export function eachOf<Part extends (a: never, b: never, c: never, d: never) => void>(
  parts: readonly Part[],
): Part {
  return unrolled(parts, '', (part) => `${part}(a, b, c, d);`, '');
}

function unrolled<Result>(
  parts: readonly unknown[],
  first: string,
  stepOf: (part: string, index: number) => string,
  last: string,
): Result {
  const names = parts.map((_, index) => `part${index}`);
  const source = `// ${sourceCount++}
    const [${names}] = parts;
    return function unrolled(a, b, c, d) { ${first} ${names.map(stepOf).join(' ')} ${last} };`;
  return new Function('parts', 'none', source)(parts, null) as Result;
}
