/** `@odradek/records/field-history`: what the versions of a subject say about the fields of a record, for a destination that has only names. */
import type { ParsedAvroSchema, ParsedSchema } from '@odradek/schemas';
import { isNullable } from '../formats/avro/draft.ts';
import {
  type Draft,
  type DraftField,
  firstOf,
  mergedAll,
  withFirstDefaults,
} from '../formats/draft.ts';
import { draftsOf } from '../formats/schema-drafts.ts';

export { versionsOf } from '../scan/writers.ts';

export interface FieldHistory {
  /** The newest first, and without those that another field has taken over. */
  readonly names: readonly [string, ...string[]];
  readonly takenNames: readonly string[];
  readonly firstName: string;
  /** Its name in the writer's schema, if that has it. */
  readonly writtenName: string | undefined;
  /** Whether the newest version lacks it. */
  readonly isGone: boolean;
  /** Its value in a record that lacks it. Undefined for a default that JSON does not have exactly. */
  readonly absent: string | number | boolean | null | undefined;
  /** Whether any version lets it be null. Only for the fields of the record itself. */
  readonly mayBeNull?: boolean;
  /** Those of the records in it, also within lists and maps. */
  readonly inner: readonly FieldHistory[];
  /** The names that records have had for it, besides the newest. Unlike `names`, it lacks the JSON names of Protobuf. */
  readonly formerNames: readonly string[];
  /** The names that values of its enum had before they were renamed. */
  readonly formerSymbols: readonly string[];
}

const plainKinds = ['varchar', 'boolean', 'tinyint', 'smallint', 'integer', 'bigint', 'ubigint'];
const floatKinds = ['float', 'double'];

/** `versions` has the oldest first, and counts only if `writer` is among them. `message` chooses one of a Protobuf file. */
export function fieldHistoriesOf(
  writer: ParsedSchema,
  versions: readonly ParsedSchema[],
  { part, message }: { readonly part: 'key' | 'value'; readonly message: string },
): FieldHistory[] {
  const messages = new Set([message]);
  const [own] = draftsOf(writer, messages);
  if (own?.kind !== 'struct') return [];
  const position = versions.findIndex(({ text }) => text === writer.text);
  const mergedOf = (schemas: readonly ParsedSchema[]) =>
    mergedAll(
      schemas
        .flatMap((each) => draftsOf(each, messages))
        .filter((each) => each.kind === 'struct' && each.name === own.name),
    );
  const merged = position < 0 ? own : mergedOf(versions);
  // Later versions add their fields at the end, so a field has the same place in both.
  const atWriter = position < 0 ? own : mergedOf(versions.slice(0, position + 1));
  const nullable = new Set(versions.flatMap((each) => nullableNamesIn(each, messages)));
  const newest = new Set(symbolsIn(position < 0 ? own : mergedOf(versions.slice(-1))));
  return historiesIn(part === 'key' ? withFirstDefaults(merged) : merged, atWriter, newest).map(
    (history) => ({ ...history, mayBeNull: history.names.some((name) => nullable.has(name)) }),
  );
}

function nullableNamesIn(schema: ParsedSchema, messages: ReadonlySet<string>): string[] {
  if (schema.type === 'AVRO') {
    const { root } = (schema as ParsedAvroSchema).avroTree();
    const fields = root.type === 'record' ? root.fields : [];
    return fields.filter((field) => isNullable(field.schema)).map(({ name }) => name);
  }
  // Protobuf gives a default to each field that cannot be absent.
  const [draft] = schema.type === 'PROTOBUF' ? draftsOf(schema, messages) : [];
  return fieldsIn(draft).flatMap((field) => (field.default ? [] : field.names[0]));
}

function historiesIn(
  draft: Draft,
  atWriter: Draft | undefined,
  newestSymbols: ReadonlySet<string>,
): FieldHistory[] {
  const [fields, written] = [fieldsIn(draft), fieldsIn(atWriter)];
  const present = new Set(fields.map(({ names }) => names[0]));
  return fields.map((field, index) => {
    const then = written[index];
    const [name, ...former] = field.names;
    return {
      names: [name, ...former.filter((each) => !present.has(each))],
      takenNames: former.filter((each) => present.has(each)),
      writtenName: then?.isGone ? undefined : then?.names[0],
      firstName: firstOf(field).name,
      isGone: field.isGone === true,
      absent: absentOf(field),
      inner: historiesIn(field.type, then?.type, newestSymbols),
      formerSymbols: renamedSymbolsOf(field).filter((symbol) => !newestSymbols.has(symbol)),
      formerNames: former.filter(
        (each) => each === firstOf(field).name || !isJsonName(each, field),
      ),
    };
  });
}

/** All names of the numbers that have had several. A version that lacks a number gives its digits. */
function renamedSymbolsOf({ symbols = {}, synonyms = [] }: DraftField): string[] {
  const named = synonyms.filter(([number, name]) => name !== String(number));
  return [...new Set(named.flatMap(([number, name]) => [symbols[number] ?? name, name]))];
}

function symbolsIn(draft: Draft): string[] {
  return fieldsIn(draft).flatMap(({ symbols = {}, type }) => [
    ...Object.values(symbols),
    ...symbolsIn(type),
  ]);
}

function fieldsIn(draft: Draft | undefined): readonly DraftField[] {
  if (draft?.kind === 'list') return fieldsIn(draft.items);
  if (draft?.kind === 'map') return fieldsIn(draft.values);
  return draft?.kind === 'struct' ? draft.fields : [];
}

function isJsonName(name: string, { names }: DraftField): boolean {
  const inCamelCase = (own: string) =>
    own.replace(/_+(.?)/g, (_, next: string) => next.toUpperCase());
  return names.some((each) => each !== name && inCamelCase(each) === name);
}

function absentOf({ type, default: fallback }: DraftField): FieldHistory['absent'] {
  if (fallback === undefined) return null;
  const value: unknown = JSON.parse(fallback.json);
  if (typeof value === 'number' && floatKinds.includes(type.kind)) return value;
  if (!plainKinds.includes(type.kind)) return undefined;
  if (typeof value === 'number') return Number.isSafeInteger(value) ? value : undefined;
  return typeof value === 'string' || typeof value === 'boolean' ? value : undefined;
}
