/**
 * The levels of compatibility that Confluent's registry has: which earlier versions count, and who has to
 * read what the other has written.
 */
import type { Compare, Incompatibility, NewSide } from './incompatibility.ts';

export const compatibilityLevels = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const;

export type CompatibilityLevel = (typeof compatibilityLevels)[number];

/** A version and the new schema, one of which cannot read the other's data. */
export interface Conflict<Schema> {
  readonly version: Schema;
  /** Where the new schema is: it cannot read, or what it writes cannot be read. */
  readonly newSide: NewSide;
  readonly incompatibilities: readonly Incompatibility[];
}

/** `versions` are the earlier ones, oldest first. Conflicts with the latest come first. */
export function conflicts<Schema>(
  next: Schema,
  versions: readonly Schema[],
  level: CompatibilityLevel,
  compare: Compare<Schema>,
): readonly Conflict<Schema>[] {
  const sides = newSidesOf(level);
  const latestFirst = versions.toReversed();
  const counted = level.endsWith('_TRANSITIVE') ? latestFirst : latestFirst.slice(0, 1);
  return counted
    .flatMap((version) =>
      sides.map((newSide) => {
        const [reader, writer] = newSide === 'reader' ? [next, version] : [version, next];
        return { version, newSide, incompatibilities: compare(reader, writer, newSide) };
      }),
    )
    .filter(({ incompatibilities }) => incompatibilities.length > 0);
}

function newSidesOf(level: CompatibilityLevel): readonly NewSide[] {
  if (level === 'NONE') return [];
  if (level.startsWith('BACKWARD')) return ['reader'];
  return level.startsWith('FORWARD') ? ['writer'] : ['reader', 'writer'];
}
