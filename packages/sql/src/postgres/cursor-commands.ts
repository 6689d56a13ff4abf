/** `DECLARE`, `FETCH`, `MOVE` and `CLOSE`. Spec: PostgreSQL's manual, "SQL Commands". */
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { TokenReader } from '../model/token-reader.ts';
import type { Format } from './values/results.ts';

export interface Declare {
  readonly type: 'declare';
  readonly name: string;
  readonly query: string;
  /** Where the query is in the statement. */
  readonly start: number;
  readonly format: Format;
  /** Whether the cursor stays open after a commit. */
  readonly isHeld: boolean;
}

/** `forward` takes the next rows. The others take one: by its number, or by its distance. */
export interface Direction {
  readonly type: 'forward' | 'absolute' | 'relative';
  readonly count: number;
}

export interface Fetch {
  readonly type: 'fetch' | 'move';
  readonly name: string;
  readonly direction: Direction;
}

export type CursorCommand = Declare | Fetch | { readonly type: 'close'; readonly name: string };

export function readCursorCommand(words: TokenReader): CursorCommand | undefined {
  const type = words.take('declare', 'fetch', 'move', 'close');
  if (type === undefined) return undefined;
  if (type === 'declare') return readDeclare(words);
  if (type === 'close') return { type, name: words.name() };
  const direction = readDirection(words);
  words.take('from', 'in');
  return { type, direction, name: words.name() };
}

export function onlyForward(): SqlError {
  return new SqlError(
    sqlStates.wrongState,
    'A cursor can only move forward. To read rows again, close it and declare it again.',
  );
}

function readDeclare(words: TokenReader): Declare {
  const name = words.name();
  let format: Format = 'text';
  for (;;) {
    const word = words.expect(
      ...(['cursor', 'binary', 'no scroll', 'scroll', 'insensitive', 'asensitive'] as const),
    );
    if (word === 'cursor') break;
    if (word === 'binary') format = 'binary';
    if (word === 'scroll') {
      throw new SqlError(sqlStates.notSupported, 'A cursor can only move forward. Omit SCROLL.');
    }
  }
  const isHeld = words.take('with hold', 'without hold') === 'with hold';
  words.expect('for');
  const start = words.position;
  if (words.isAtEnd || words.take('create', 'alter', 'drop', 'insert')) words.fail('a query');
  return { type: 'declare', name, format, isHeld, start, query: words.rest() };
}

function readDirection(words: TokenReader): Direction {
  if (words.take('prior', 'last', 'backward', '-')) throw onlyForward();
  if (words.take('first')) return { type: 'absolute', count: 1 };
  if (words.take('next')) return { type: 'forward', count: 1 };
  const type = words.take('absolute', 'relative', 'forward') ?? 'forward';
  if (words.take('-')) throw onlyForward();
  if (type === 'forward' && words.take('all')) return { type, count: Infinity };
  words.take('+');
  const count = words.takeInteger() ?? (type === 'forward' ? 1 : words.fail('a number'));
  return { type, count };
}
