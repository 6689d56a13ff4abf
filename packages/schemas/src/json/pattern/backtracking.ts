/** Matches a pattern that has backreferences. That can take exponential time, so only the budget ends it. */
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

  /** Throws a `LimitError`. */
  constructor(source: string) {
    this.source = source;
    this.#root = parsePattern(source, new Map(), new Budget());
  }

  /** Whether it matches at the start of the text. Throws a `LimitError`. */
  test(text: string, budget: Budget): boolean {
    if (text.length > CHARACTERS_MAX) throw new LimitError('the text is too long');
    return walk(this.#root, 0, undefined, () => true);

    function walk(term: Term, at: number, captured: Captured | undefined, rest: Rest): boolean {
      budget.spend();
      switch (term.type) {
        case 'character': {
          const code = text.codePointAt(at);
          if (code === undefined || !term.set.has(code)) return false;
          return rest(at + (code > 0xffff ? 2 : 1), captured);
        }
        case 'anchor':
          return term.holds(text, at) && rest(at, captured);
        case 'sequence':
          return term.terms.reduceRight<Rest>(
            (later, each) => (from, before) => walk(each, from, before, later),
            rest,
          )(at, captured);
        case 'choice':
          return term.terms.some((each) => walk(each, at, captured, rest));
        case 'group':
          return walk(term.term, at, captured, (end, before) =>
            rest(end, { names: term.names, text: text.slice(at, end), before }),
          );
        case 'backreference': {
          let group = captured;
          while (group !== undefined && !group.names.includes(term.name)) group = group.before;
          const same = group?.text ?? '';
          return text.startsWith(same, at) && rest(at + same.length, captured);
        }
        case 'look': {
          let inner = captured;
          const ends: Rest = (end, all) => ((inner = all), !term.isBehind || end === at);
          const starts = term.isBehind ? Array.from({ length: at + 1 }, (_, from) => from) : [at];
          const isFound = starts.some((from) => walk(term.term, from, captured, ends));
          return isFound !== term.isNegated && rest(at, isFound ? inner : captured);
        }
        case 'repeat': {
          const { min, max } = term;
          const more = { ...term, min: Math.max(0, min - 1), max: max - 1 };
          const again: Rest = (end, all) => (end > at || min > 0) && walk(more, end, all, rest);
          return (
            (max > 0 && walk(term.term, at, captured, again)) || (min === 0 && rest(at, captured))
          );
        }
      }
    }
  }
}
