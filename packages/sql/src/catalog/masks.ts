/** Hides fields. It is part of a table's definition, so that no condition or join can find out what is hidden. */
import { ruleTopicOf } from '@odradek/wire/delays';
import { quotedName, quotedText, type SqlType, typeText } from '../model/types.ts';

export const HIDDEN = '••••';
const CONTROL_CHARACTER = String.raw`[\x00-\x08\x0b\x0c\x0e-\x1f]`;

/** The fields that are hidden in a topic, in lower case. A rule is `FIELD`, `TOPIC:FIELD` or `PREFIX*:FIELD`. */
export function maskedFieldsOf(topic: string, rules: readonly string[]): string[] {
  return rules.flatMap((rule) => {
    const colon = rule.indexOf(':');
    const topics = colon < 0 ? '*' : rule.slice(0, colon).trim();
    const applies = [topic, ruleTopicOf(topic)].some((name) =>
      topics.endsWith('*') ? name.startsWith(topics.slice(0, -1)) : name === topics,
    );
    const field = rule.slice(colon + 1);
    return applies ? field.trim().toLowerCase() : [];
  });
}

/** A value of a query, and its type. */
export interface Expression {
  readonly text: string;
  readonly type: SqlType;
}

/** What a user sees of the field `name`. With a `refusal`, a value that would be hidden fails the query with that message. */
export function masked(
  name: string,
  value: Expression,
  fields: readonly string[],
  refusal?: string,
): Expression {
  if (fields.length === 0) return value;
  if (fields.includes(name.toLowerCase()))
    return { text: hiddenAs(quotedText(HIDDEN), 'VARCHAR', refusal), type: { kind: 'varchar' } };
  return maskedWithin(value, fields, refusal);
}

/** A header is hidden by its name, as a field is. */
export function maskedHeaders(
  headers: Expression,
  fields: readonly string[],
  refusal?: string,
): Expression {
  if (fields.length === 0) return headers;
  const shown = maskedWithin({ text: 'header.value', type: { kind: 'blob' } }, fields, refusal);
  const hidden = hiddenAs(`encode('${HIDDEN}')`, 'BLOB', refusal);
  const value = `CASE WHEN ${isAmong('header.key', fields)} THEN ${hidden} ELSE ${shown.text} END`;
  const text = `list_transform(${headers.text}, lambda header: {'key': header.key, 'value': ${value}})`;
  return { ...headers, text };
}

function hiddenAs(replacement: string, type: string, refusal: string | undefined): string {
  return refusal === undefined ? replacement : `error(${quotedText(refusal)})::${type}`;
}

function maskedWithin(
  value: Expression,
  fields: readonly string[],
  refusal: string | undefined,
): Expression {
  const { text, type } = value;
  const unless = (isHidden: string, replacement: string): Expression => ({
    text: `CASE WHEN ${isHidden} THEN ${hiddenAs(replacement, typeText(type), refusal)} ELSE ${text} END`,
    type,
  });
  switch (type.kind) {
    case 'varchar':
      return unless(mentions(text, fields), quotedText(HIDDEN));
    case 'json':
      return unless(mentions(`${text}::VARCHAR`, fields), `'"${HIDDEN}"'::JSON`);
    case 'blob': {
      // Binary data might contain anything.
      const isHidden = `coalesce(${mentions(`try(decode(${text}))`, fields)}, ${text} IS NOT NULL)`;
      return unless(isHidden, `encode('${HIDDEN}')`);
    }
    case 'list': {
      const item = maskedWithin({ text: 'item', type: type.items }, fields, refusal);
      return {
        text: `list_transform(${text}, lambda item: ${item.text})`,
        type: { kind: 'list', items: item.type },
      };
    }
    case 'map': {
      // The values of a map have one type, so a hidden one is left out.
      const isHidden = isAmong('entry.key::VARCHAR', fields);
      const isShown =
        refusal === undefined
          ? `NOT ${isHidden}`
          : `if(${isHidden}, ${hiddenAs('', 'BOOLEAN', refusal)}, true)`;
      const shown = `list_filter(map_entries(${text}), lambda entry: ${isShown})`;
      const entry = maskedWithin({ text: 'entry.value', type: type.values }, fields, refusal);
      return {
        text: `map_from_entries(list_transform(${shown}, lambda entry: {'key': entry.key, 'value': ${entry.text}}))`,
        type: { ...type, values: entry.type },
      };
    }
    case 'struct': {
      const parts = type.fields.map(({ name, type: fieldType }) => ({
        name,
        ...masked(name, { text: `${text}[${quotedText(name)}]`, type: fieldType }, fields, refusal),
      }));
      const packed = parts.map((part) => `${quotedName(part.name)} := ${part.text}`).join(', ');
      const shown: SqlType = {
        kind: 'struct',
        fields: parts.map(({ name, type }) => ({ name, type })),
      };
      return {
        text: `(CASE WHEN ${text} IS NOT NULL THEN struct_pack(${packed}) END)::${typeText(shown)}`,
        type: shown,
      };
    }
    default:
      return value;
  }
}

/**
 * Text may be JSON that has the field, also spelled with escapes, or a binary format that happens to
 * be valid UTF-8. A name within a longer word is no mention.
 */
function mentions(text: string, fields: readonly string[]): string {
  const names = fields.map((field) => field.replaceAll(/[^\w\P{ASCII}]/gu, '\\$&')).join('|');
  const pattern = `${CONTROL_CHARACTER}|\\\\u|(^|[^a-z]|\\\\.|%..)(${names})([^a-z]|$)`;
  return `regexp_matches(lower(${text}), ${quotedText(pattern)})`;
}

function isAmong(text: string, fields: readonly string[]): string {
  return `(lower(${text}) IN (${fields.map(quotedText).join(', ')}))`;
}
