/** `LIKE`, `SIMILAR TO` and `~`. Spec: PostgreSQL's manual, "Pattern Matching". */
import { searchPattern } from '../../postgres/functions/regular-expressions.ts';
import { binary, type Rules, refusal } from './rule.ts';
import { call, constantTextOf, operandsOf, textConstant } from './tree.ts';

const escapingForms = {
  '~~': 'like_escape',
  '~~*': 'ilike_escape',
  '!~~': 'not_like_escape',
  '!~~*': 'not_ilike_escape',
};

export const matchingRules: Rules = {
  // DuckDB has no escape character by default.
  ...Object.fromEntries(
    Object.entries(escapingForms).map(([operator, name]) => [
      operator,
      binary((_node, text, pattern) =>
        constantTextOf(pattern)?.includes('\\') === false
          ? undefined
          : call(name, text, pattern, textConstant('\\')),
      ),
    ]),
  ),
  regexp_matches(node, { wordsOf, sql }) {
    const [text, pattern, flags] = operandsOf(node);
    if (!text || !pattern || !/^!?~/.test(wordsOf(node))) return undefined;
    const own = searchPattern('~', constantTextOf(pattern), { ignoresCase: flags !== undefined });
    return own === undefined ? undefined : sql(`regexp_matches(a1, ${own})`, text, pattern);
  },
  regexp_full_match(node, { wordsOf, sql }) {
    const [text, pattern, escape = textConstant('\\')] = operandsOf(node);
    if (!text || !pattern || !wordsOf(node).startsWith('similar')) return undefined;
    // A parameter is null while its statement is described.
    if ((pattern.child ?? pattern).literal?.kind === 'NULL_LITERAL') return undefined;
    const [written, mark] = [constantTextOf(pattern), constantTextOf(escape)];
    if (written === undefined || mark === undefined || mark.length > 1)
      throw refusal('The pattern of SIMILAR TO must be a constant or a parameter.');
    const own = searchPattern('SIMILAR TO', expressionOf(written, mark), { ignoresCase: false });
    return sql(`regexp_full_match(a1, ${own})`, text);
  },
};

function expressionOf(pattern: string, escape: string): string {
  const plain: Readonly<Record<string, string>> = { '%': '.*', _: '.' };
  let [expression, isEscaped, isInClass] = ['', false, false];
  for (const character of pattern) {
    if (isEscaped) expression += character === '"' ? '' : `\\${character}`;
    else if (character === '\\' && escape !== '\\') expression += '\\\\';
    else if (character !== escape) {
      const isLiteral = '.^$'.includes(character);
      expression += isInClass
        ? character
        : (plain[character] ?? (isLiteral ? `\\${character}` : character));
      isInClass = character === '[' || (isInClass && character !== ']');
    }
    isEscaped = !isEscaped && character === escape;
  }
  return expression;
}
