/** How the type of a match follows from the steps of its pattern. */

/** What the compiler knows about one step. `Narrowed` is what its type guards have established. */
export interface StepType<Name = string, Count = StepCount, Narrowed = unknown> {
  readonly name: Name;
  readonly count: Count;
  readonly narrowed: Narrowed;
}

type StepCount = 'none' | 'one' | 'optional' | 'many';

export type Counted<Step extends StepType, Count> = StepType<Step['name'], Count, Step['narrowed']>;

/** The events of a match by step name: one event, or an array for a step with a quantifier. */
export type Match<Event, Steps extends StepType> = {
  readonly [Step in Steps as Step['count'] extends 'none' ? never : Step['name']]: {
    none: never;
    one: Event & Step['narrowed'];
    optional: (Event & Step['narrowed']) | undefined;
    many: readonly (Event & Step['narrowed'])[];
  }[Step['count']];
};

/** A match that timed out. Steps that it did not reach are undefined, or empty arrays. */
export type TimedOutMatch<Event, Steps extends StepType> = Match<
  Event,
  Steps extends { readonly count: 'one' } ? Counted<Steps, 'optional'> : Steps
>;

/** What a condition sees: the earlier steps, and its own step once that has a quantifier. */
export type SoFar<Event, Earlier extends StepType, Last extends StepType> = Match<
  Event,
  Earlier | Extract<Last, { readonly count: 'many' }>
>;
