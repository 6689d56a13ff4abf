/** Random patterns with random events, from a seed, in a notation that both twins read. */
import { randomFrom } from '../streams-equivalence/inputs.ts';

export interface Case {
  /** Calls of the builder, with colons before arguments: `times:2:3`, `where:type:ab`. */
  readonly calls: readonly string[];
  readonly skip: string;
  readonly graceMs: number;
  /** Key, type, amount, number and timestamp: `Xa7#12@30`. */
  readonly events: readonly string[];
}

/** Sequences of calls that are left out. docs/streams/patterns.md describes each. */
const STEP = '[^|]*';
const excluded: readonly RegExp[] = [
  // Refused.
  `optional${STEP}\\|not`,
  `greedy${STEP}(\\|notFollowedBy${STEP})*\\|${STEP}optional`,
  // Flink ignores the first of these two negative steps.
  `notFollowedBy${STEP}\\|(notNext|notFollowedBy${STEP}$)`,
  // Flink tests the notNext against the event before it.
  `notNext${STEP}(\\|notFollowedBy${STEP})*(\\|${STEP}optional${STEP})+$`,
  // Flink reports a timeout instead of a match unless another event of the key arrives.
  `(OrMore|times:1:3|times:2:3)${STEP}\\|notFollowedBy${STEP}$`,
  // Flink applies the negative step, or the greed, on some paths through optional steps only.
  `notFollowedBy${STEP}\\|${STEP}optional${STEP}(greedy|\\|${STEP}optional)`,
  // Flink applies the negative step again after the repetition has begun.
  `notFollowedBy${STEP}(\\|${STEP}optional${STEP})*\\|${STEP}times:[12]:3`,
].map((source) => new RegExp(source));

class Dice {
  readonly #random: () => number;

  constructor(seed: number) {
    this.#random = randomFrom(seed);
  }

  below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  pick(...choices: readonly string[]): string {
    return choices[this.below(choices.length)] ?? '';
  }
}

export function caseOf(seed: number): Case {
  const dice = new Dice(seed);
  const length = dice.oneIn(20) ? 1 : 2 + dice.below(4);
  let steps: string[];
  do steps = Array.from({ length }, (_, index) => stepOf(dice, index).join(' '));
  while (excluded.some((shape) => shape.test(steps.join('|'))));

  const calls = steps.flatMap((step) => step.split(' '));
  if (steps.at(-1)?.startsWith('notFollowedBy') || !dice.oneIn(3)) {
    calls.push(`within:${4 + dice.below(30)}`);
  }
  const target = dice.pick(
    ...steps.flatMap((step, at) => (step.startsWith('not') ? [] : `s${at}`)),
  );
  const skip = dice.pick(
    'noSkip',
    'skipToNext',
    'skipPastLastEvent',
    `skipToFirst:${target}`,
    `skipToLast:${target}`,
  );
  // Combinations grow exponentially with the events.
  const eventCount = calls.includes('allowCombinations') ? 14 : 24;
  return {
    calls,
    skip,
    graceMs: dice.oneIn(3) ? 0 : dice.below(8),
    events: eventsOf(dice, eventCount),
  };
}

function stepOf(dice: Dice, index: number): readonly string[] {
  const isNegative = index > 0 && dice.oneIn(3);
  const method = isNegative
    ? dice.pick('notNext', 'notFollowedBy')
    : dice.pick('next', 'followedBy', 'followedBy', 'followedByAny');
  const type = (): string => dice.pick('a', 'b', 'c', 'd');
  const calls = [`${index === 0 ? 'begin' : method}:s${index}`];
  calls.push(`where:type:${type()}${isNegative ? '' : type()}`);
  if (dice.oneIn(6)) calls.push(`or:type:${type()}`);
  if (dice.oneIn(5)) calls.push(`where:atLeast:s${dice.below(index + 1)}`);
  if (isNegative) return calls;
  if (dice.oneIn(2)) return dice.oneIn(4) ? [...calls, 'optional'] : calls;

  const quantifier = dice.pick('times:2:2', 'times:1:3', 'times:2:3', 'oneOrMore', 'timesOrMore:2');
  calls.push(quantifier);
  if (dice.oneIn(4)) calls.push('optional');
  if (dice.oneIn(3)) calls.push(dice.pick('consecutive', 'allowCombinations'));
  if (!calls.includes('allowCombinations') && dice.oneIn(3)) calls.push('greedy');
  if (quantifier.includes('OrMore') && dice.oneIn(2)) calls.push(`until:type:${type()}`);
  return calls;
}

/** Two keys, equal timestamps, and some events out of order or late. */
function eventsOf(dice: Dice, count: number): readonly string[] {
  let nowMs = 20;
  return Array.from({ length: count }, (_, index) => {
    nowMs += dice.below(4);
    const timestamp = nowMs - (dice.oneIn(5) ? dice.below(8) : 0);
    const key = dice.pick('X', 'X', 'X', 'Y');
    return `${key}${dice.pick('a', 'b', 'c', 'd')}${dice.below(10)}#${index}@${timestamp}`;
  });
}
