/** The unit in which checks are chosen, scheduled and timed. */

export interface Part {
  /** Such as `check/lint`, `unit/packages/log` or `suite/smoke:kafkajs`. */
  readonly name: string;
  /** The arguments of Node. */
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The files and folders from which `affected.ts` finds all that the part depends on. */
  readonly inputs: readonly string[] | 'everything';
}

/** A word chooses the part with that name, and those whose names continue it after `/`, `:` or `-`. */
export function isChosenBy(word: string, { name }: Part): boolean {
  return name === word || (name.startsWith(word) && /[/:-]/.test(name.charAt(word.length)));
}
