/** Registers a schema as the next version of a subject, or imports it with a given id. */
import type { SchemaTags } from '@odradek/schemas';
import { errors } from '../model/errors.ts';
import { VERSION_PROPERTY, withVersion } from '../model/metadata.ts';
import { checkRuleSet } from '../model/rule-set.ts';
import {
  guidOf,
  isSameSchema,
  LATEST,
  type Schema,
  type SchemaVersion,
  schemaOf,
} from '../model/schema.ts';
import { checkSubject, contextOf } from '../model/subjects.ts';
import type { Entry } from '../store/entries.ts';
import type { RegistryState } from '../store/state.ts';
import { pauseIfLarge } from '../work/large-text.ts';
import { type Candidate, candidateOf, withInherited } from './candidate.ts';
import type { Catalog, Decision } from './catalog.ts';
import { faultsOf } from './compatibility.ts';
import { configInForce } from './config.ts';
import { visible } from './find.ts';
import { entriesOfNewTerm, ID_MAX, nextId } from './ids.ts';
import { findSame, findWithItsContract } from './look-up.ts';
import { checkWritable, modeInForce } from './mode.ts';

interface Registration extends Schema {
  readonly subject: string;
  /** Only for imports. */
  readonly id?: number | undefined;
  /** The number that the schema must get. `LATEST` adds it again unless it is the latest version. */
  readonly version?: number | undefined;
  readonly schemaTagsToAdd?: readonly SchemaTags[] | undefined;
  readonly schemaTagsToRemove?: readonly SchemaTags[] | undefined;
  /** Copies the tags of the previous version into the text. */
  readonly propagateSchemaTags?: boolean | undefined;
  readonly normalize: boolean;
  /** Skips the check of compatibility. */
  readonly force: boolean;
}

/** The version that has the schema already. Most registrations end here, without a write. */
export async function findRegistered(
  catalog: Catalog,
  request: Registration,
): Promise<SchemaVersion | undefined> {
  const { subject, id, version, normalize } = request;
  checkSubject(subject);
  checkRuleSet(request.ruleSet);
  const live = visible(catalog.state.versionsOf(subject));
  const previous = live.at(-1);
  if (previous === undefined) return undefined;
  const number = version === LATEST ? previous.version : version;
  const versions = live.filter(
    (each) => each.id === (id ?? each.id) && each.version === (number ?? each.version),
  );
  const schema = await withText(catalog, request, previous);
  const candidate = await candidateOf(catalog, subject, schema, { normalize, isNew: false });
  if (id !== undefined) return findSame(catalog, candidate, versions);
  const config = configInForce(catalog, subject);
  return (
    (await findWithItsContract(catalog, candidate, versions)) ??
    (await findSame(catalog, withInherited(candidate, undefined, config), versions)) ??
    findSame(catalog, withInherited(candidate, previous, config), versions)
  );
}

export async function register(
  catalog: Catalog,
  request: Registration,
): Promise<Decision<SchemaVersion>> {
  const registered = await findRegistered(catalog, request);
  if (registered !== undefined) return { entries: [], result: registered };
  const { state } = catalog;
  const { subject, id } = request;
  checkMode(state, request);
  const next = (state.versionsOf(subject).at(-1)?.version ?? 0) + 1;
  const added =
    id === undefined
      ? await nextVersion(catalog, request, next)
      : await importedVersion(catalog, request, id, next);
  if (Math.max(added.id, added.version) > ID_MAX) {
    throw errors.notPermitted(`Ids and versions end at ${ID_MAX}. Use another context.`);
  }
  return { entries: [...entriesOfNewTerm(catalog), ...entriesFor(state, added)], result: added };
}

function checkMode(state: RegistryState, { subject, id }: Registration): void {
  checkWritable(state, subject);
  const isImporting = modeInForce(state, subject) === 'IMPORT';
  if (isImporting === (id !== undefined)) return;
  throw errors.notPermitted(
    isImporting
      ? `Subject '${subject}' is in import mode: give the schema an id, or set the mode to READWRITE.`
      : `Subject '${subject}' is not in import mode: leave the id out, or set the mode to IMPORT.`,
  );
}

async function nextVersion(
  catalog: Catalog,
  request: Registration,
  next: number,
): Promise<SchemaVersion> {
  const { subject, version, normalize, force } = request;
  if (version !== undefined && version !== LATEST && version !== next) {
    throw errors.invalidSchema(`the next version of '${subject}' is ${next}, not ${version}`);
  }
  const live = visible(catalog.state.versionsOf(subject));
  const previous = live.at(-1);
  const schema = withInherited(
    await withText(catalog, request, previous),
    previous,
    configInForce(catalog, subject),
  );
  const isNumbered =
    version !== undefined || schema.metadata?.properties?.[VERSION_PROPERTY] !== undefined;
  const metadata = isNumbered ? withVersion(schema.metadata, next) : schema.metadata;
  const candidate = await candidateOf(
    catalog,
    subject,
    { ...schema, metadata },
    { normalize, isNew: true },
  );
  const faults = force ? [] : await faultsOf(catalog, candidate, live);
  if (faults.length > 0) throw errors.incompatible(subject, faults);
  await pauseIfLarge(candidate);
  const guid = guidOf(candidate);
  return versionOf(candidate, { version: next, id: idFor(catalog, candidate, guid), guid });
}

async function importedVersion(
  catalog: Catalog,
  request: Registration,
  id: number,
  next: number,
): Promise<SchemaVersion> {
  const { state } = catalog;
  const { subject, version = LATEST } = request;
  const candidate = await candidateOf(catalog, subject, request, {
    normalize: false,
    isNew: false,
  });
  const owners = state.withId(contextOf(subject), id);
  const owner = await findSame(catalog, candidate, owners);
  if (owners.length > 0 && owner === undefined) {
    throw errors.notPermitted(`The id ${id} belongs to another schema.`);
  }
  const added = versionOf(
    { ...(owner ?? candidate), subject },
    { version: version === LATEST ? next : version, id, guid: guidOf(owner ?? candidate) },
  );
  if ((state.find(added)?.id ?? id) !== id) {
    throw errors.notPermitted(`Version ${added.version} of '${subject}' has another schema.`);
  }
  return added;
}

/** A request without a text changes only the metadata, rules or tags of the previous version. */
async function withText(
  { parser }: Catalog,
  request: Registration,
  previous: SchemaVersion | undefined,
): Promise<Schema> {
  const { subject, metadata, ruleSet, schemaTagsToAdd = [], schemaTagsToRemove = [] } = request;
  const source = request.schema.trim() === '' ? (previous ?? request) : request;
  const schema = { ...schemaOf(source), metadata, ruleSet };
  const propagates = request.propagateSchemaTags === true && previous !== undefined;
  const inherited = propagates
    ? await parser.run('tags', [await parser.parse(previous)], undefined)
    : [];
  const add = [...inherited, ...schemaTagsToAdd];
  if (add.length + schemaTagsToRemove.length === 0) return schema;
  const parsed = await parser.parse({ ...schema, subject });
  return {
    ...schema,
    schema: await parser.run('retag', [parsed], { add, remove: schemaTagsToRemove }),
  };
}

/** A schema has one id in all subjects of a context. */
function idFor(catalog: Catalog, candidate: Candidate, guid: string): number {
  const context = contextOf(candidate.subject);
  const same = catalog.state
    .withGuid(guid)
    .find((each) => contextOf(each.subject) === context && isSameSchema(each, candidate));
  return same?.id ?? nextId(catalog, context);
}

function versionOf(
  schema: Schema & { readonly subject: string },
  { version, id, guid }: Pick<SchemaVersion, 'version' | 'id' | 'guid'>,
): SchemaVersion {
  const { subject } = schema;
  return { subject, version, id, guid, ...schemaOf(schema), deleted: false };
}

function entriesFor(state: RegistryState, added: SchemaVersion): readonly Entry[] {
  const { subject } = added;
  const context = contextOf(subject);
  const entries: Entry[] = state.contexts.has(context)
    ? []
    : [{ type: 'context', context, exists: true }];
  entries.push({ type: 'version', version: added, isNew: true });
  // A schema that was soft-deleted and is registered again moves to its new number.
  for (const old of state.versionsOf(subject)) {
    const isMoved = old.deleted && old.id === added.id && old.version < added.version;
    if (isMoved && state.referrersOf(old).length === 0) {
      entries.push({ type: 'remove version', subject, version: old.version });
    }
  }
  return entries;
}
