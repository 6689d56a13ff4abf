/** Plans schemas, with the loading and the compatibility check of `schemas register`. */
import { UsageError } from '@odradek/client/any-world';
import {
  type RegistryClient,
  RegistryError,
  type SchemaDefinition,
} from '@odradek/client/schema-registry';
import { changedLines } from '../schemas/changed-lines.ts';
import { conflictsOf, conflictsText, historyOf } from '../schemas/conflicts.ts';
import { type LoadedSchema, naming, registeredSchema } from '../schemas/loading.ts';
import { changeLines, type Planning } from './plan.ts';
import type { SchemaResource as Schema } from './resources.ts';

export async function planSchemas(
  schemas: readonly Schema[],
  planning: Planning,
  registry: RegistryClient | undefined,
): Promise<void> {
  const { plan, pruning } = planning;
  if (schemas.length === 0 && !pruning.has('schemas')) return;
  if (registry === undefined) throw new UsageError('schemas need the option registry');
  const subjects = await registry.subjects();
  const definitions: SchemaDefinition[] = [];
  for (const each of schemas) {
    await plan.checking(each, async () => {
      const { name, title = `the schema of ${name}`, definition: given } = each;
      const definition = typeof given === 'function' ? await given() : given;
      const schema = await naming(title, () => registry.parse(definition, { isNew: true }));
      definitions.push(definition);
      await planSubject(each, { title, definition, schema }, registry, planning);
    });
  }
  const used = new Set([
    ...schemas.map(({ name }) => name),
    ...definitions.flatMap(referencedSubjects),
  ]);
  for (const subject of pruning.undeclared('schemas', plan, {
    all: subjects,
    nameOf: (each) => each,
    isDeclared: (each) => used.has(each),
  })) {
    plan.deletions.push({
      title: `delete subject ${subject}`,
      details: ['its schemas keep their ids, so that records can still be read'],
      run: () => registry.delete(subject),
    });
  }
}

async function planSubject(
  schema: Schema,
  next: LoadedSchema,
  registry: RegistryClient,
  { plan }: Planning,
): Promise<void> {
  const { name: subject, compatibility, normalize } = schema;
  const before = (await registry.config(subject)).compatibility;
  if (compatibility !== undefined && compatibility !== before) {
    plan.changes.push({
      title: `change the compatibility of subject ${subject}`,
      details: changeLines('compatibility', before, compatibility),
      isRepeatable: true,
      run: () => registry.setConfig(subject, { compatibility }),
    });
  }
  const latest = (await ifFound(registry.versions(subject)))?.at(-1);
  const version = await versionOf(registry, schema, next);
  if (version !== undefined) {
    if (version !== latest)
      plan.notes.push(
        `keep subject ${subject}: the declared schema is its version ${version}, and the latest is ${latest}`,
      );
    return;
  }
  const found = conflictsOf(next, await historyOf(registry, subject, compatibility));
  if (found.length > 0)
    return plan.refuse(schema, `subject ${subject} is incompatible: ${conflictsText(found)}`);
  plan.changedTopics.add(subject.replace(/-(key|value)$/, ''));
  plan.changes.push({
    title:
      latest === undefined ? `create subject ${subject}` : `add a version to subject ${subject}`,
    details:
      latest === undefined
        ? []
        : changedLines(await registeredSchema(registry, subject, latest), next),
    isRepeatable: true,
    run: () => registry.register(subject, next.definition, { normalize }),
  });
}

async function versionOf(
  registry: RegistryClient,
  { name, normalize }: Schema,
  { definition }: LoadedSchema,
): Promise<number | undefined> {
  return (await ifFound(registry.lookUp(name, definition, { normalize })))?.version;
}

function ifFound<Result>(request: Promise<Result>): Promise<Result | undefined> {
  return request.catch((error: unknown) => {
    if (error instanceof RegistryError && error.isMissing) return undefined;
    throw error;
  });
}

function referencedSubjects({ references = [] }: Pick<SchemaDefinition, 'references'>): string[] {
  return references.flatMap((reference) => [
    reference.subject ?? reference.name,
    ...('schema' in reference ? referencedSubjects(reference) : []),
  ]);
}
