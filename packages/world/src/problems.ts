/** How a part declares the problems that it reports. Alerts, tools and the manual know them by their codes. */

export const severities = ['data-lost', 'data-in-doubt', 'stalled', 'remark'] as const;

/**
 * - `data-lost`: records or values have not arrived, and will not.
 * - `data-in-doubt`: the copy may differ from its source.
 * - `stalled`: some work waits, and nothing is lost while it does.
 * - `remark`: the work goes on, but probably not as the user has meant it.
 */
export type Severity = (typeof severities)[number];

export interface ProblemDefinition {
  /** Such as `jdbc.table-set-aside`. Users' alerts contain it, so it never changes. */
  readonly code: string;
  readonly severity: Severity;
  /** What the subjects are, such as `table`, if a task can have several of these problems. */
  readonly subject?: string;
  /** A sentence for the reference page. */
  readonly meaning: string;
  /** What to do about it. The status shows this after the message. */
  readonly advice: string;
  /** The names of the values that a status has beside the code, so that no tool must read the message. */
  readonly details?: readonly string[];
}

/** The definitions of one part, by their codes. */
export type ProblemCatalog<Code extends string> = Readonly<Record<Code, ProblemDefinition>>;

export function problemCatalog<Code extends string>(
  entries: Readonly<Record<Code, Omit<ProblemDefinition, 'code'>>>,
): ProblemCatalog<Code> {
  const all = Object.entries<Omit<ProblemDefinition, 'code'>>(entries);
  return Object.fromEntries(
    all.map(([code, entry]) => [code, { code, ...entry }]),
  ) as ProblemCatalog<Code>;
}

/** A status may come from another release, and then have no code or an unknown one. */
export function definitionIn(
  catalog: ProblemCatalog<string>,
  code: string | undefined,
): ProblemDefinition | undefined {
  return code !== undefined && Object.hasOwn(catalog, code) ? catalog[code] : undefined;
}

export function withCode(message: string, code: string | undefined): string {
  return code === undefined ? message : `${message} [${code}]`;
}
