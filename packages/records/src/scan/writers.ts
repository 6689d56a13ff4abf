/** The schema with which a key or value was written. Spec: Confluent's wire format. */

import { type RegistryClient, RegistryError, schemaIdOf } from '@odradek/client/schema-registry';
import type { ParsedSchema } from '@odradek/schemas';
import { Limiter } from '@odradek/world';

export type RecordPart = 'key' | 'value';
export type SchemaId = number | string;

export const ID_BYTES = 5;
export const GUID_BYTES = 17;
/** To the registry, at one time. */
export const REQUESTS_MAX = 8;

/** `undefined` if the registry does not know the id, or there is no registry. */
export async function writerSchema(
  registry: RegistryClient | undefined,
  id: SchemaId,
  subject: string,
): Promise<ParsedSchema | undefined> {
  if (registry === undefined || (typeof id === 'number' && id <= 0)) return undefined;
  try {
    return await registry.parse(await registry.schema(id), { subject });
  } catch (error) {
    if (error instanceof RegistryError && error.status === 404 && !error.isRetriable)
      return undefined;
    throw error;
  }
}

export function idHeaderOf(part: RecordPart): string {
  return `__${part}_schema_id`;
}

/** Where the encoded value begins: after the id, unless that is in a header. */
export function payloadStart(record: Parameters<typeof schemaIdOf>[0], part: RecordPart): number {
  const id = schemaIdOf(record, part);
  const isInHeader =
    record.headers.length > 0 &&
    record.headers.some(({ key, value }) => key === idHeaderOf(part) && value !== null);
  if (id === undefined || isInHeader) return 0;
  return typeof id === 'number' ? ID_BYTES : GUID_BYTES;
}

/** Deleted versions too, since their records stay in the topic. */
export async function versionsOf(
  registry: RegistryClient,
  subject: string,
): Promise<ParsedSchema[]> {
  const limiter = new Limiter(() => REQUESTS_MAX);
  const deleted = true;
  const numbers = await registry.versions(subject, { deleted }).catch((error: unknown) => {
    if (error instanceof RegistryError && error.status === 404 && !error.isRetriable) return [];
    throw error;
  });
  const parse = async (version: number) =>
    registry.parse(await registry.version(subject, version, { deleted }), { subject });
  return Promise.all(numbers.map((version) => limiter.run(() => parse(version))));
}
