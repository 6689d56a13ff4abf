/** The kinds of problems that a running connector reports. Alerts, tools and the manual know them by their codes. */
import type { ProblemDefinition, Severity } from '@odradek/world/problems';

export { type ProblemDefinition, type Severity, severities } from '@odradek/world/problems';

export interface Problem {
  readonly definition: ProblemDefinition;
  /** Empty if the problem is about the whole connector or task. */
  readonly subject: string;
}

/** Call it with a subject to get the first argument of `setProblem`. */
export interface ProblemKind {
  (subject?: string): Problem;
  readonly definition: ProblemDefinition;
}

export interface ProblemReporter {
  /**
   * Logs a problem, and shows it in the status. The message says what has happened, and replaces the last
   * one about this subject; undefined ends the problem. A problem about data outlives the task: it stays
   * until it is ended in this way, or the user acknowledges it. The others must be reported by each run.
   *
   * A key in place of a problem gets the code `plugin.problem`, or with `lasts`, `plugin.past-event`.
   */
  setProblem(
    problem: Problem | string,
    message: string | undefined,
    options?: { readonly lasts: boolean },
  ): void;
  /** Sets the message of each subject, and ends this task's other problems of that kind. */
  setProblems(kind: ProblemKind, messages: Iterable<readonly [subject: string, string]>): void;
}

export function problemKind(definition: ProblemDefinition): ProblemKind {
  return Object.assign((subject = ''): Problem => ({ definition, subject }), { definition });
}

export function isAboutData(severity: Severity): boolean {
  return severity === 'data-lost' || severity === 'data-in-doubt';
}

/** Identifies a problem among those of a connector. */
export function problemKey(code: string, subject: string): string {
  return subject === '' ? code : `${code} ${subject}`;
}

export function withAdvice(message: string, advice: string): string {
  return advice === '' ? message : `${message.replace(/\.$/, '')}. ${advice}`;
}

export function problemLine(
  problem: Readonly<Record<'code' | 'message' | 'advice', string>>,
): string {
  return `${withAdvice(problem.message, problem.advice)} [${problem.code}]`;
}
