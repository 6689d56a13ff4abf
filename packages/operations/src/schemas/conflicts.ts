/** Compares schemas, and describes what does not fit. */
import { type RegistryClient, RegistryError } from '@odradek/client/schema-registry';
import {
  type CompatibilityLevel,
  type CompatibilityPolicy,
  conflicts,
  type Incompatibility,
} from '@odradek/schemas';
import { type LoadedSchema, registeredSchema } from './loading.ts';

/** What a new version is checked against. */
export interface History {
  /** Oldest first. */
  readonly earlier: readonly LoadedSchema[];
  readonly level: CompatibilityLevel;
  readonly policy?: CompatibilityPolicy | undefined;
}

interface NamedConflict {
  readonly reader: string;
  readonly writer: string;
  readonly incompatibilities: readonly Incompatibility[];
}

export const LEVEL_DEFAULT = 'BACKWARD';

const SUBJECT_NOT_FOUND = 40401;

export function conflictsOf(
  next: LoadedSchema,
  { earlier, level, policy }: History,
): NamedConflict[] {
  const found = conflicts(next, earlier, level, (reader, writer, newSide) =>
    reader.schema.incompatibilities(writer.schema, newSide, policy),
  );
  return found.map(({ version, newSide, incompatibilities }) => {
    const [reader, writer] = newSide === 'reader' ? [next, version] : [version, next];
    return { reader: reader.title, writer: writer.title, incompatibilities };
  });
}

/** Checking here instead of in the registry also works for imports that are not registered yet. */
export async function historyOf(
  registry: RegistryClient,
  subject: string,
  given?: CompatibilityLevel,
): Promise<History> {
  const {
    compatibility,
    compatibilityGroup = '',
    compatibilityPolicy: policy,
  } = await registry.config(subject);
  const level = given ?? compatibility ?? LEVEL_DEFAULT;
  const versions = await registry.versions(subject).catch((error: unknown) => {
    if (error instanceof RegistryError && error.code === SUBJECT_NOT_FOUND) return [];
    throw error;
  });
  const all: LoadedSchema[] = [];
  for (const version of level.endsWith('_TRANSITIVE') ? versions : versions.slice(-1))
    all.push(await registeredSchema(registry, subject, version));
  // A new version inherits the metadata of the latest, and so its group.
  const groupOf = (each?: LoadedSchema): unknown =>
    each?.definition.metadata?.properties?.[compatibilityGroup];
  return { earlier: all.filter((each) => groupOf(each) === groupOf(all.at(-1))), level, policy };
}

export function conflictsText(found: readonly NamedConflict[]): string {
  const texts = found.map(({ reader, writer, incompatibilities }) => {
    const faults = incompatibilities
      .flatMap(innermost)
      .map(
        ({ place, type, path, message, advice }) =>
          `  ${place}: ${message}\n    ${advice}\n    ${type} at ${path}`,
      );
    return [`${reader} cannot read what is written with ${writer}:`, ...faults].join('\n');
  });
  return texts.join('\n\n');
}

/** Where a type in a union does not fit, people want to know why. */
function innermost(fault: Incompatibility): readonly Incompatibility[] {
  return fault.causes.length === 0 ? [fault] : fault.causes.flatMap(innermost);
}
