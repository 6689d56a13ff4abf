/** What the check of a version says of each store and topic. */

/** The gravest first. A store or topic has the gravest outcome of the rules that apply to it. */
export const OUTCOMES = [
  'misread',
  'lost',
  'missing',
  'orphaned',
  'resumed',
  'repeated',
  'rebuilt',
  'new',
  'kept',
] as const;

export type Outcome = (typeof OUTCOMES)[number];

export interface StateChange {
  readonly type: 'store' | 'repartition topic' | 'input';
  readonly name: string;
  readonly outcome: Outcome;
  /** The details of its refusals, or else of all findings, each after the id of its rule. May be empty. */
  readonly detail: string;
  /** Whether the version refuses to start because of it. */
  readonly isRefused: boolean;
  readonly findings: readonly RuleFinding[];
}

/** A rule that applies to a store or topic. */
export interface RuleFinding {
  /** Its id, such as `store.kind-changed`. */
  readonly rule: string;
  /** What would happen, and what to do. */
  readonly detail: string;
  /** False also for a refusal that the options accept. */
  readonly isRefused: boolean;
}

/** The entry of `acceptedLosses` that accepts one rule for one store or topic. */
export function lossName(name: string, rule: string): string {
  return `${name}:${rule}`;
}

/** Why the version does not start, if it does not. */
export function refusalOf(changes: readonly StateChange[]): string | undefined {
  const refused = changes.filter(({ isRefused }) => isRefused);
  if (refused.length === 0) return undefined;
  const losses = refused.flatMap(({ name, findings }) =>
    findings.filter(({ isRefused }) => isRefused).map(({ rule }) => `'${lossName(name, rule)}'`),
  );
  return [
    'this version does not fit the state of the application:',
    ...refused.map(
      ({ type, name, outcome, detail }) => `- The ${type} ${name} would be ${outcome}. ${detail}`,
    ),
    `To start anyway, add to the option acceptedLosses: ${losses.join(', ')}`,
  ].join('\n');
}
