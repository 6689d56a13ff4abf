/** A rule of the check of a version. `docs/streams/version-rules.md` is generated from the rules. */
import type { Outcome } from '../state-change.ts';
import type { Situation, Subject, Versions } from '../subjects.ts';

interface Texts {
  /** Users write it into `acceptedLosses`, so it must not change. */
  readonly id: string;
  /** When it applies, for the reference. */
  readonly change: string;
  /** What would happen. A message has the particulars, the result and the remedy. */
  readonly result: string;
  readonly remedy?: string;
}

export interface Rule extends Texts {
  readonly outcome: Outcome;
  readonly refuses: boolean;
  /** The particulars, which may be empty. Undefined if the rule does not apply. */
  find(subject: Subject, versions: Versions): string | undefined;
}

interface Definition<In extends Situation> extends Texts {
  readonly on: readonly In[];
  /** True, or a sentence with the particulars. Without it, the rule applies to all in those situations. */
  readonly applies?: (context: Subject<In> & Versions) => string | boolean | undefined;
}

/** A rule that stops the version, unless it is accepted. */
export function refusal<In extends Situation>(
  outcome: Exclude<Outcome, 'kept' | 'new'>,
  definition: Definition<In> & { readonly remedy: string },
): Rule {
  return { ...note(outcome, definition), refuses: true };
}

/** A rule that only informs. With `kept`, it does not change the outcome. */
export function note<In extends Situation>(outcome: Outcome, definition: Definition<In>): Rule {
  const { on, applies = () => true, ...texts } = definition;
  const isIn = (subject: { readonly situation: Situation }): subject is Subject<In> =>
    on.some((situation) => situation === subject.situation);
  const find: Rule['find'] = (subject, versions) => {
    const found = isIn(subject) && applies(Object.assign({}, subject, versions));
    return found === true ? '' : found || undefined;
  };
  return { ...texts, outcome, refuses: false, find };
}
