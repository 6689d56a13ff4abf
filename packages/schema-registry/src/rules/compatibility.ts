/** Says why a schema may not follow the earlier versions of its subject. */
import type { Incompatibility } from '@odradek/schemas';
import { reservedFields } from '../model/metadata.ts';
import type { Schema, SchemaVersion } from '../model/schema.ts';
import { FAULTS_MAX } from '../work/tasks.ts';
import type { Candidate } from './candidate.ts';
import type { Catalog } from './catalog.ts';
import { type ConfigInForce, configInForce } from './config.ts';

/** A sentence for each fault; none if the candidate is compatible. `earlier` has the oldest first. */
export async function faultsOf(
  catalog: Catalog,
  candidate: Candidate,
  earlier: readonly SchemaVersion[],
): Promise<readonly string[]> {
  const config = configInForce(catalog, candidate.subject);
  const level = config.compatibilityLevel;
  let faults =
    config.validateFields === true
      ? await reservationFaults(catalog, candidate, earlier.at(-1))
      : [];
  for (const version of versionsToCompare(candidate, earlier, config)) {
    if (faults.length >= FAULTS_MAX) break;
    if (version.schemaType !== candidate.schemaType) {
      faults.push(
        `Version ${version.version} is ${version.schemaType}, and the new schema ${candidate.schemaType}.`,
      );
      continue;
    }
    const parsed = await catalog.parser.parse(version);
    const policy = config.compatibilityPolicy;
    const found = await catalog.parser.run('compare', [candidate.parsed, parsed], {
      level,
      policy,
    });
    faults = faults.concat(sentences(found, version.version));
  }
  if (faults.length === 0) return [];
  return [...faults.slice(0, FAULTS_MAX), `The compatibility level is ${level}.`];
}

/** The latest first. */
function versionsToCompare(
  candidate: Schema,
  earlier: readonly SchemaVersion[],
  { compatibilityLevel: level, compatibilityGroup: property }: ConfigInForce,
): readonly SchemaVersion[] {
  if (level === 'NONE') return [];
  const groupOf = ({ metadata }: Schema) => property && metadata?.properties?.[property];
  const group = earlier.filter((version) => groupOf(version) === groupOf(candidate)).reverse();
  return level.endsWith('_TRANSITIVE') ? group : group.slice(0, 1);
}

function sentences(faults: readonly Incompatibility[], version: number): string[] {
  return faults.flatMap(({ type, path, place, message, advice, causes }) => [
    `${type} at ${path} (${place}), compared with version ${version}: ${message}. ${advice}`,
    ...sentences(causes, version),
  ]);
}

async function reservationFaults(
  { parser }: Catalog,
  candidate: Candidate,
  previous: Schema | undefined,
): Promise<string[]> {
  const reserved = new Set(reservedFields(candidate.metadata));
  const dropped = reservedFields(previous?.metadata).filter((name) => !reserved.has(name));
  const used = await parser.run('fieldsAmong', [candidate.parsed], reserved);
  return [
    ...dropped.map((name) => `The name '${name}' was reserved: keep it in confluent:reserved.`),
    ...used.map((name) => `The name '${name}' is reserved: give the field another one.`),
  ];
}
