/** Turns the terms of a pattern into a graph of states. */
import { type Budget, LimitError } from '../../model/limits.ts';
import type { CharacterSet } from './characters.ts';
import type { Anchor, Term } from './syntax.ts';

export type State =
  | { readonly type: 'match' }
  | Characters
  /** Tries `next`, then `other`. */
  | { readonly type: 'split'; readonly next: State; readonly other: State }
  | Join
  | { readonly type: 'anchor'; readonly holds: Anchor; readonly next: State }
  | {
      readonly type: 'look';
      readonly body: State;
      readonly isNegated: boolean;
      readonly next: State;
    };

export interface Characters {
  readonly type: 'characters';
  readonly set: CharacterSet;
  readonly min: number;
  readonly max: number;
  readonly isBackward: boolean;
  readonly next: State;
}

/** Where ways meet. Each join is passed once for a position, which keeps the work linear. */
interface Join {
  readonly type: 'join';
  readonly index: number;
  next: State;
}

export interface Program {
  readonly start: State;
  readonly joinCount: number;
}

const match: State = { type: 'match' };

/** Throws a `LimitError` if repeated groups make it too large. */
export function programOf(root: Term, budget: Budget): Program {
  let joinCount = 0;
  const start = build(root, match, false);
  return { start, joinCount };

  function join(next: State): Join {
    return { type: 'join', index: joinCount++, next };
  }

  function build(term: Term, next: State, isBackward: boolean): State {
    if (term.type === 'group') return build(term.term, next, isBackward);
    budget.spend();
    switch (term.type) {
      case 'character':
        return { type: 'characters', set: term.set, min: 1, max: 1, isBackward, next };
      case 'anchor':
        return { type: 'anchor', holds: term.holds, next };
      case 'sequence':
        return (isBackward ? term.terms : term.terms.toReversed()).reduce(
          (rest, each) => build(each, rest, isBackward),
          next,
        );
      case 'choice': {
        const end = join(next);
        return term.terms
          .map((each) => build(each, end, isBackward))
          .reduceRight((other, first) => ({ type: 'split', next: first, other }));
      }
      case 'look': {
        const body = build(term.term, match, term.isBehind);
        return { type: 'look', body, isNegated: term.isNegated, next };
      }
      case 'repeat':
        return repeat(term, next, isBackward);
      case 'backreference':
        throw new LimitError('it has a backreference');
    }
  }

  function repeat(
    { term, min, max }: Term & { type: 'repeat' },
    next: State,
    isBackward: boolean,
  ): State {
    let state = next;
    if (max > min) state = join(next);
    const end = state;
    if (max === Infinity && state.type === 'join')
      state.next = { type: 'split', next: build(term, state, isBackward), other: next };
    const most = max === Infinity ? min : max;
    if (term.type === 'character' && most > 0)
      return { type: 'characters', set: term.set, min, max: most, isBackward, next: state };
    for (let count = most; count > min; count--)
      state = { type: 'split', next: build(term, state, isBackward), other: end };
    for (let count = min; count > 0; count--) state = build(term, state, isBackward);
    return state;
  }
}
