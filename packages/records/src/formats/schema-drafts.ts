/** The columns of a schema of the registry, in whichever format it is. */
import { hash } from 'node:crypto';
import type {
  ParsedAvroSchema,
  ParsedJsonSchema,
  ParsedProtobufSchema,
  ParsedSchema,
} from '@odradek/schemas';
import { avroDraft } from './avro/draft.ts';
import type { Draft } from './draft.ts';
import { jsonSchemaDraft } from './json/schema-draft.ts';
import { protobufDraft } from './protobuf/draft.ts';
import { messageAt } from './protobuf/messages.ts';

/** One, unless it is a Protobuf file with several of the `messages`. Without any of them, its first counts. */
export function draftsOf(schema: ParsedSchema, messages: ReadonlySet<string>): Draft[] {
  if (schema.type === 'AVRO') return [avroDraft((schema as ParsedAvroSchema).avroTree())];
  if (schema.type === 'JSON') return [jsonSchemaDraft((schema as ParsedJsonSchema).jsonTree())];
  const names = schema.recordNames();
  const used = names.filter((name) => messages.has(name));
  return (used.length > 0 ? used : names.slice(0, 1)).map((name) =>
    protobufDraft(messageAt(schema, `.${name}`).type, (field) =>
      (schema as ParsedProtobufSchema).fieldParameters(field.parent.typeName, field.name),
    ),
  );
}

/** The same for all schemas with these fields. Views store it, so it never changes. */
export function fingerprintOf(draft: Draft): string {
  return hash('sha256', JSON.stringify(namesIn(draft)), 'base64url').slice(0, 12);
}

function namesIn(draft: Draft): unknown[] {
  if (draft.kind === 'list') return namesIn(draft.items);
  if (draft.kind === 'map') return namesIn(draft.values);
  return draft.kind === 'struct'
    ? draft.fields.map(({ names, type }) => [names[0], ...namesIn(type)])
    : [];
}
