/** For postgres_fdw, which sends conditions that must hold exactly when they do in its own server. */
import { tokensOf } from '../../model/statements.ts';
import type { IndexEdit } from './calls.ts';

const likeOperators: Readonly<Record<string, string>> = {
  '~~': 'LIKE',
  '~~*': 'ILIKE',
  '!~~': 'NOT LIKE',
  '!~~*': 'NOT ILIKE',
};

/** Integers are divided without a fraction, and a backslash escapes in `(a ~~ b)`, which is `LIKE`. */
export function operatorEdits(statement: string): IndexEdit[] {
  const edits: IndexEdit[] = [];
  /** For each open parenthesis, whether it has such an operator. */
  const levels: boolean[] = [];
  for (const { kind, text, start, end } of tokensOf(statement)) {
    if (kind !== 'symbol' || start < (edits.at(-1)?.end ?? 0)) continue;
    const symbols = /^[!~*/]+/.exec(statement.slice(start, start + 5))?.[0] ?? '';
    const like = likeOperators[symbols];
    if (text === '(') levels.push(false);
    else if (text === ')' && levels.pop()) edits.push({ start, end, text: " ESCAPE '\\')" });
    else if (text === '/' && symbols === '/' && statement[start - 1] !== '/')
      edits.push({ start, end, text: '//' });
    else if (like !== undefined && levels.length > 0) {
      levels[levels.length - 1] = true;
      edits.push({ start, end: start + symbols.length, text: ` ${like} ` });
    }
  }
  return edits;
}
