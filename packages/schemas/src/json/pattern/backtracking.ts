/**
 * Matches a pattern that has backreferences. That can take exponential time, so only the budget ends it.
 * Spec: ECMAScript, "Pattern Semantics".
 */
import { Budget, LimitError } from '../../model/limits.ts';
import { parsePattern, type Term } from './syntax.ts';

/** Each character takes a few frames of the stack. */
const CHARACTERS_MAX = 500;

/** What the groups have matched, the latest first. */
interface Captured {
  readonly names: readonly string[];
  readonly text: string;
  readonly before: Captured | undefined;
}

type Rest = (at: number, captured: Captured | undefined) => boolean;

export class BacktrackingPattern {
  readonly source: string;
  readonly #root: Term;
  /** Of each repeated term, the names of its groups. */
  readonly #repeatedNames = new Map<Term, readonly string[]>();

  /** Throws a `LimitError`. */
  constructor(source: string) {
    this.source = source;
    this.#root = parsePattern(source, new Map(), new Budget());
    const names = new Set(namesIn(this.#root));
    for (const term of termsIn(this.#root)) {
      if (term.type === 'repeat') this.#repeatedNames.set(term.term, namesIn(term));
      if (term.type === 'backreference' && !names.has(term.name))
        throw new LimitError(`the pattern ${source.slice(0, 100)} has no group ${term.name}`);
    }
  }

  /** Whether it matches at the start of the text. Throws a `LimitError`. */
  test(text: string, budget: Budget): boolean {
    if (text.length > CHARACTERS_MAX) throw new LimitError('the text is too long');
    const repeatedNames = this.#repeatedNames;
    return walk(this.#root, 1, 0, undefined, () => true);

    /** A lookbehind is matched from its end, with the `step` -1. */
    function walk(
      term: Term,
      step: 1 | -1,
      at: number,
      captured: Captured | undefined,
      rest: Rest,
    ): boolean {
      budget.spend();
      switch (term.type) {
        case 'character': {
          const code = codePointFrom(text, at, step);
          if (code === undefined || !term.set.has(code)) return false;
          return rest(at + step * (code > 0xffff ? 2 : 1), captured);
        }
        case 'anchor':
          return term.holds(text, at) && rest(at, captured);
        case 'sequence':
          return (step > 0 ? term.terms : term.terms.toReversed()).reduceRight<Rest>(
            (later, each) => (from, before) => walk(each, step, from, before, later),
            rest,
          )(at, captured);
        case 'choice':
          return term.terms.some((each) => walk(each, step, at, captured, rest));
        case 'group':
          return walk(term.term, step, at, captured, (end, before) =>
            rest(end, {
              names: term.names,
              text: text.slice(Math.min(at, end), Math.max(at, end)),
              before,
            }),
          );
        case 'backreference': {
          let group = captured;
          while (group !== undefined && !group.names.includes(term.name)) group = group.before;
          const same = group?.text ?? '';
          const isThere = step > 0 ? text.startsWith(same, at) : text.endsWith(same, at);
          return isThere && rest(at + step * same.length, captured);
        }
        case 'look': {
          let inner = captured;
          const isFound = walk(term.term, term.isBehind ? -1 : 1, at, captured, (_, all) => {
            inner = all;
            return true;
          });
          return isFound !== term.isNegated && rest(at, inner);
        }
        case 'repeat': {
          const { min, max } = term;
          const more = { ...term, min: Math.max(0, min - 1), max: max - 1 };
          // Each repetition begins without what its groups have matched before.
          const cleared = { names: repeatedNames.get(term.term) ?? [], text: '', before: captured };
          const again: Rest = (end, all) =>
            (end !== at || min > 0) && walk(more, step, end, all, rest);
          const repeats = (): boolean => max > 0 && walk(term.term, step, at, cleared, again);
          const ends = (): boolean => min === 0 && rest(at, captured);
          return term.isLazy ? ends() || repeats() : repeats() || ends();
        }
      }
    }
  }
}

function* termsIn(term: Term): Generator<Term> {
  yield term;
  if ('term' in term) yield* termsIn(term.term);
  if ('terms' in term) for (const each of term.terms) yield* termsIn(each);
}

function namesIn(term: Term): string[] {
  return [...termsIn(term)].flatMap((each) => (each.type === 'group' ? each.names : []));
}

function codePointFrom(text: string, at: number, step: 1 | -1): number | undefined {
  if (step > 0) return text.codePointAt(at);
  const isPair = (text.codePointAt(at - 2) ?? 0) > 0xffff;
  return text.codePointAt(at - (isPair ? 2 : 1));
}
