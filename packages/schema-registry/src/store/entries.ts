/**
 * The records of `_schemas`, in the format of Confluent's registry: docs/internals/formats/schemas.md.
 * The order of a key's fields matters, because compaction compares keys as bytes.
 */
import * as z from 'zod/mini';
import { type Config, configType, type Mode, modes } from '../model/config.ts';
import { optional } from '../model/fields.ts';
import {
  guidOf,
  type SchemaVersion,
  type SubjectVersion,
  schemaOf,
  schemaType,
} from '../model/schema.ts';
import { normalized } from '../model/subjects.ts';

export type Entry =
  /** With `isNew`, it counts only if neither its version nor its id is taken. */
  | { readonly type: 'version'; readonly version: SchemaVersion; readonly isNew?: boolean }
  | ({ readonly type: 'remove version' } & SubjectVersion)
  /** Soft-deletes the versions up to this one. */
  | ({ readonly type: 'delete subject' } & SubjectVersion)
  /** Removes the soft-deleted versions. */
  | { readonly type: 'clear'; readonly scope: string }
  | { readonly type: 'config'; readonly scope: string; readonly config: Config | undefined }
  | { readonly type: 'mode'; readonly scope: string; readonly mode: Mode | undefined }
  | { readonly type: 'context'; readonly context: string; readonly exists: boolean }
  /** By context. Keeps the ids of removed versions from being used again after a compaction. */
  | {
      readonly type: 'highest ids';
      readonly ids: Readonly<Record<string, number>>;
      /** The last term for which ids were skipped. */
      readonly term: Term;
    };

/** Each cluster counts its own terms, so the number has a meaning only in the topic where it was written. */
export interface Term {
  /** How often a standby site has taken over. */
  readonly number: number;
  /** Is the same at both sites of a pair, and differs in a restored or copied topic. */
  readonly topicId?: string | undefined;
}

export interface StoredRecord {
  readonly key: Buffer | string | null;
  readonly value: Buffer | string | null;
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
  readonly timestamp?: number;
}

const NEW_HEADER = 'odradek.if-absent';
const TENANT = 'default';

export function encodeEntry(entry: Entry): StoredRecord {
  const [key, value] = keyAndValue(entry);
  const isNew = entry.type === 'version' && entry.isNew === true;
  return {
    key: JSON.stringify(key),
    value: value === undefined ? null : JSON.stringify(value),
    headers: isNew ? [{ key: NEW_HEADER, value: null }] : [],
  };
}

export function encodeKey(entry: Entry): string {
  return JSON.stringify(keyAndValue(entry)[0]);
}

function keyAndValue(entry: Entry): [key: object, value: object | undefined] {
  const versionKey = ({ subject, version }: SubjectVersion) => ({
    keytype: 'SCHEMA',
    subject,
    version,
    magic: 1,
  });
  const scopeKey = (keytype: string, scope: string) => ({
    keytype,
    subject: scope || null,
    magic: 0,
  });
  switch (entry.type) {
    case 'version': {
      const { subject, version, id, deleted, schemaType: type } = entry.version;
      const schema = { ...schemaOf(entry.version), schemaType: type === 'AVRO' ? undefined : type };
      return [versionKey(entry.version), { subject, version, id, ...schema, deleted }];
    }
    case 'remove version':
      return [versionKey(entry), undefined];
    case 'delete subject':
      return [
        scopeKey('DELETE_SUBJECT', entry.subject),
        { subject: entry.subject, version: entry.version },
      ];
    case 'clear':
      return [scopeKey('CLEAR_SUBJECT', entry.scope), { subject: entry.scope || undefined }];
    case 'config':
      return [scopeKey('CONFIG', entry.scope), entry.config];
    case 'mode':
      return [scopeKey('MODE', entry.scope), entry.mode && { mode: entry.mode }];
    case 'context': {
      const value = { tenant: TENANT, context: entry.context };
      return [{ keytype: 'CONTEXT', ...value, magic: 0 }, entry.exists ? value : undefined];
    }
    case 'highest ids': {
      const { number: term, topicId } = entry.term;
      return [
        { keytype: 'NOOP', magic: 0 },
        { highestIds: entry.ids, ...(term > 0 && { term, topicId }) },
      ];
    }
  }
}

const keyType = z.object({ keytype: z.string(), subject: optional(z.string()) });
const withVersion = z.object({ version: z.int32() });
const withContext = z.object({ context: z.string() });
const withMode = z.object({ mode: z.enum(modes) });
const withIds = z.object({
  highestIds: z.record(z.string(), z.int32()),
  term: optional(z.int32()),
  topicId: optional(z.string()),
});
const versionType = z.extend(schemaType, { id: z.int32(), deleted: optional(z.boolean()) });

/** Returns `undefined` for records that change nothing here. Throws if a record is malformed. */
export function decodeEntry(record: StoredRecord): Entry | undefined {
  const key: unknown = JSON.parse(String(record.key));
  const value: unknown = JSON.parse(String(record.value) || 'null');
  const { keytype, subject: name = '' } = keyType.parse(key);
  const subject = normalized(name);
  const exists = value !== null;
  switch (keytype) {
    case 'SCHEMA': {
      const place = { subject, ...withVersion.parse(key) };
      if (!exists) return { type: 'remove version', ...place };
      const { id, deleted = false, ...schema } = versionType.parse(value);
      const ts = record.timestamp ?? 0;
      const version = { ...place, id, guid: guidOf(schema), ...schema, ts, deleted };
      return { type: 'version', version, isNew: record.headers.some((h) => h.key === NEW_HEADER) };
    }
    case 'DELETE_SUBJECT':
      return exists ? { type: 'delete subject', subject, ...withVersion.parse(value) } : undefined;
    case 'CLEAR_SUBJECT':
      return exists ? { type: 'clear', scope: subject } : undefined;
    case 'CONFIG':
      return {
        type: 'config',
        scope: subject,
        config: exists ? configType.parse(value) : undefined,
      };
    case 'MODE':
      return {
        type: 'mode',
        scope: subject,
        mode: exists ? withMode.parse(value).mode : undefined,
      };
    case 'CONTEXT':
      return { type: 'context', ...withContext.parse(key), exists };
    case 'NOOP': {
      if (!exists) return undefined;
      const { highestIds, term = 0, topicId } = withIds.parse(value);
      return { type: 'highest ids', ids: highestIds, term: { number: term, topicId } };
    }
    default:
      return undefined;
  }
}
