/** The columns of a Protobuf message. */
import { type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf';
import { FeatureSet_FieldPresence as Presence } from '@bufbuild/protobuf/wkt';
import { DECIMAL_DIGITS_MAX } from '../../model/types.ts';
import { placeholderDraft } from '../change-events.ts';
import { type Draft, type DraftField, json, Walk, withConnectName } from '../draft.ts';
import { scalars, symbolsOf } from './scalars.ts';
import { CONFLUENT_DECIMAL, isDynamic, isWrapper, wellKnown } from './well-known.ts';

/** The parameters in the option `confluent.field_meta` of a field. */
type FieldParameters = (field: DescField) => Readonly<Record<string, string>>;

export function protobufDraft(root: DescMessage, parametersOf: FieldParameters): Draft {
  const walk = new Walk();
  const hasOwnNumbers = !isOfConnect(root);
  const messageDraft = (message: DescMessage): Draft => {
    const known = wellKnown.get(message.typeName);
    if (known !== undefined) return known.type;
    if (isDynamic(message)) return json;
    if (isWrapper(message) && message.fields[0] !== undefined) return valueDraft(message.fields[0]);
    return walk.into(message, message.fields.length, () => ({
      kind: 'struct',
      name: message.typeName,
      fields: message.fields.map(fieldDraft),
    }));
  };
  const valueDraft = (field: DescField): Draft => {
    const declared = field.name === 'op' && placeholderDraft(parametersOf(field));
    if (declared) return declared;
    if (field.message === undefined)
      return { kind: field.scalar === undefined ? 'varchar' : scalars[field.scalar].kind };
    const isDecimal = field.message.typeName === CONFLUENT_DECIMAL;
    return (isDecimal ? decimalOf(parametersOf(field)) : undefined) ?? messageDraft(field.message);
  };
  const fieldDraft = (field: DescField): DraftField => {
    let type = valueDraft(field);
    if (field.fieldKind === 'list') type = { kind: 'list', items: type };
    if (field.fieldKind === 'map')
      type = { kind: 'map', keys: { kind: scalars[field.mapKey].kind }, values: type };
    const text = defaultJson(field);
    const recordName = field.parent.typeName;
    const fallback = text === undefined ? undefined : { recordName, json: text };
    const { name, jsonName } = field;
    return {
      names: jsonName === name ? [name] : [name, jsonName],
      ...(hasOwnNumbers && { number: field.number }),
      type,
      default: fallback,
      ...(field.enum && { symbols: symbolsOf(field.enum) }),
    };
  };
  // Protobuf has no mark of Connect, whose sources name a key by its table and this suffix.
  return withConnectName(messageDraft(root), root.typeName.endsWith('.Key') && root.typeName);
}

/** Connect's converter numbers the fields by their places, so a new column can get the number of a dropped one. */
function isOfConnect({ typeName, fields }: DescMessage): boolean {
  const isChangeEvent = ['op', 'after'].every((name) =>
    fields.some((field) => field.name === name),
  );
  const isInOrder = fields.every(({ number }, index) => number === index + 1);
  return isInOrder && (isChangeEvent || /\.Value$|^ConnectDefault\d+$/.test(typeName));
}

function decimalOf(parameters: Readonly<Record<string, string>>): Draft | undefined {
  const precision = Number(parameters['precision'] ?? DECIMAL_DIGITS_MAX);
  const scale = Number(parameters['scale']);
  if (!Number.isInteger(precision) || !Number.isInteger(scale)) return undefined;
  const fits = precision > 0 && precision <= DECIMAL_DIGITS_MAX && scale >= 0 && scale <= precision;
  return fits ? { kind: 'decimal', precision, scale } : { kind: 'varchar' };
}

function defaultJson(field: DescField): string | undefined {
  if (field.fieldKind === 'list') return '[]';
  if (field.fieldKind === 'map') return '{}';
  if (field.presence !== Presence.IMPLICIT) return undefined;
  if (field.enum !== undefined) return JSON.stringify(field.enum.values[0]?.name);
  if (field.scalar === ScalarType.BOOL) return 'false';
  return field.scalar === ScalarType.STRING || field.scalar === ScalarType.BYTES ? '""' : '0';
}
