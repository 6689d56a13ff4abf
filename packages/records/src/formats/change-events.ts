/** Values that are change events, as Debezium defines them. */
import type { Column, SqlType } from '../model/types.ts';
import type { Draft } from './draft.ts';
import { fieldTypeOf } from './field-identity.ts';

/** Stands for a large value that an update has not changed, and that the database has left out. */
export const UNCHANGED = '__debezium_unavailable_value';

/** A source with another placeholder declares it as this parameter of the field `op`. */
export const PLACEHOLDER_PARAMETER = 'unavailable.value.placeholder';

/** For a text whose schema has these parameters of Connect, if they declare a placeholder. */
export function placeholderDraft(
  parameters: unknown,
): { readonly kind: 'varchar'; readonly placeholder: string } | undefined {
  const placeholder: unknown = Reflect.get(Object(parameters), PLACEHOLDER_PARAMETER);
  return typeof placeholder === 'string' && placeholder !== ''
    ? { kind: 'varchar', placeholder }
    : undefined;
}

export function declaredPlaceholderOf(event: Draft): string | undefined {
  const op = fieldTypeOf(event, 'op');
  return op && 'placeholder' in op ? op.placeholder : undefined;
}

/** The columns of the captured table, or `undefined` for other values. */
export function changedColumns(type: SqlType): readonly Column[] | undefined {
  const fieldType = (name: string) =>
    type.kind === 'struct' ? type.fields.find((field) => field.name === name)?.type : undefined;
  const after = fieldType('after');
  const isEvent =
    fieldType('op')?.kind === 'varchar' && (fieldType('before') ?? fieldType('source'));
  return isEvent && after?.kind === 'struct' ? after.fields : undefined;
}
