/** Finds the schemas of a topic's keys or values: those of its subject, and those that its records name. */
import { type RegistryClient, RegistryError, schemaIdOf } from '@odradek/client/schema-registry';
import type { ParsedSchema } from '@odradek/schemas';
import type { RecordView } from '@odradek/wire/records';
import { Limiter } from '@odradek/world';
import type { Evidence } from '../formats/shape.ts';
import { payloadStart, type RecordPart, writerSchema } from '../scan/writers.ts';

/** Binary data can look like any number of ids. */
const IDS_MAX = 100;
const REQUESTS_MAX = 8;

/** A topic of plain JSON needs no registry, so it is only asked if a record seems to name a schema, or there is none. */
export async function evidenceOf(
  registry: RegistryClient | undefined,
  { topic, part }: { readonly topic: string; readonly part: RecordPart },
  records: readonly RecordView[],
): Promise<Evidence> {
  const subject = `${topic}-${part}`;
  const ids = new Set(records.map((record) => schemaIdOf(record, part)));
  const named = [...ids].filter((id) => id !== undefined).filter((id) => id !== 0);
  const writers = new Map<number | string | undefined, ParsedSchema | undefined>();
  const limiter = new Limiter(() => REQUESTS_MAX);
  await limiter.runEach(named.slice(0, IDS_MAX), async (id) =>
    writers.set(id, await writerSchema(registry, id, subject)),
  );

  const samples = records.flatMap((record) => {
    const bytes = record[part];
    if (bytes === null) return [];
    const writer = writers.get(schemaIdOf(record, part));
    const payload = bytes.subarray(payloadStart(record, part));
    const fits = writer !== undefined && writer.checkPayload(payload) === undefined;
    return [fits ? { writer, payload } : { writer: undefined, payload: bytes }];
  });
  // A number as Java writes it begins like an id, and by chance goes on like a record of that schema.
  const unexplained = samples.filter(({ writer, payload }) => !writer && payload[0] === 0).length;
  const explained = samples.filter(({ writer }) => writer !== undefined).length;
  const hasSubject = registry !== undefined && (records.length === 0 || named.length > 0);
  const versions = hasSubject ? await versionsOf(registry, subject, limiter) : [];
  if (versions.length > 0 || explained >= unexplained) return { versions, samples };
  const plain = records.flatMap((record) => record[part] ?? []);
  return { versions, samples: plain.map((payload) => ({ writer: undefined, payload })) };
}

/** Deleted versions too, since their records stay in the topic. */
async function versionsOf(
  registry: RegistryClient,
  subject: string,
  limiter: Limiter,
): Promise<ParsedSchema[]> {
  const deleted = true;
  const numbers = await registry.versions(subject, { deleted }).catch((error: unknown) => {
    if (error instanceof RegistryError && error.status === 404 && !error.isRetriable) return [];
    throw error;
  });
  const parse = async (version: number) =>
    registry.parse(await registry.version(subject, version, { deleted }), { subject });
  return Promise.all(numbers.map((version) => limiter.run(() => parse(version))));
}
