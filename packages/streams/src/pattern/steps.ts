/** A pattern as plain data, without the types of its events, and the rules it must satisfy. */
import { TopologyError } from '../errors.ts';

/** Which events may be skipped before a step: none, those that do not fit it, or all. */
type Contiguity = 'strict' | 'relaxed' | 'any';

export type StepCondition = (event: unknown, soFar: unknown) => boolean;

export interface Step {
  readonly name: string;
  /** Between the previous step and the first event of this one. */
  readonly contiguity: Contiguity;
  /** Between the events of this step. */
  readonly innerContiguity: Contiguity;
  /** Undefined accepts every event. */
  readonly condition: StepCondition | undefined;
  readonly until: StepCondition | undefined;
  /** At least 1: a step that may take no event is optional. */
  readonly countMin: number;
  readonly countMax: number;
  /** Has a quantifier, so a match holds an array for it. */
  readonly isRepeated: boolean;
  readonly isOptional: boolean;
  readonly isGreedy: boolean;
  /** `notNext` if strict, `notFollowedBy` if relaxed. Takes no events. */
  readonly isNegative: boolean;
}

/** Which other matches are discarded when a match is emitted. */
export type SkipStrategy =
  | { readonly type: 'none' | 'to-next' | 'past-last-event' }
  | { readonly type: 'to-first' | 'to-last'; readonly step: number };

export interface PatternDefinition {
  readonly steps: readonly Step[];
  /** Infinity without a time limit. */
  readonly withinMs: number;
  readonly skip: SkipStrategy;
}

export function newStep(name: string, contiguity: Contiguity): Step {
  return {
    name,
    contiguity,
    innerContiguity: 'relaxed',
    condition: undefined,
    until: undefined,
    countMin: 1,
    countMax: 1,
    isRepeated: false,
    isOptional: false,
    isGreedy: false,
    isNegative: false,
  };
}

export function isNotFollowedBy(step: Step | undefined): boolean {
  return step?.isNegative === true && step.contiguity === 'relaxed';
}

/** The greedy step that has the first claim on the events offered to the step at `index`. */
export function greedyStepBefore(steps: readonly Step[], index: number): Step | undefined {
  const before = steps.slice(0, index).findLast((step) => !isNotFollowedBy(step));
  return before?.isGreedy === true && before.countMin < before.countMax ? before : undefined;
}

export function stepError({ name }: Pick<Step, 'name'>, problem: string): TopologyError {
  return new TopologyError(`step ${JSON.stringify(name)} of the pattern ${problem}`);
}

/** Checks the rules that only a complete pattern can be held to. */
export function checkPattern({ steps, withinMs }: PatternDefinition): void {
  for (const [index, step] of steps.entries()) {
    if (steps.findIndex(({ name }) => name === step.name) < index) {
      throw stepError(step, 'appears twice: give each step its own name');
    }
    if (step.name === '__proto__') throw stepError(step, 'has a reserved name: rename it');
    if (step.isNegative && (step.isRepeated || step.isOptional)) {
      throw stepError(step, 'is negative and takes no events: remove its quantifier');
    }
    if (step.isNegative && steps[index - 1]?.isOptional === true) {
      throw stepError(step, 'is negative and follows an optional step: use two patterns');
    }
    if (step.isOptional && greedyStepBefore(steps, index) !== undefined) {
      throw stepError(step, 'is optional and follows a greedy step: use two patterns');
    }
    if (step.isGreedy && step.innerContiguity === 'any') {
      throw stepError(step, 'has both greedy() and allowCombinations(): remove one');
    }
    if (index === steps.length - 1 && isNotFollowedBy(step) && withinMs === Infinity) {
      throw stepError(step, 'is a notFollowedBy at the end and would wait forever: add within()');
    }
  }
}
