/** The fields of its inputs that a view must not get null for. */
import type { ColumnPath, NeededFields } from '@odradek/records';
import { quotedText } from '../../model/types.ts';
import type { Input, Plan } from '../plan/plan.ts';
import { usedFieldsOf } from '../plan/used-fields.ts';

export type Needed = Readonly<Record<'key' | 'value', NeededFields>>;

export function neededFieldsOf(plan: Plan, { topic, columns }: Input): Needed {
  const { missingFields: excused = [] } = plan;
  const whole = (part: keyof Needed): ColumnPath[] =>
    columns.some(({ source }) => source === part) ? [[]] : [];
  const fields = usedFieldsOf(plan).flatMap((field) => (field.topic === topic ? [field.path] : []));
  return {
    key: { paths: whole('key'), excused },
    value: { paths: [...whole('value'), ...fields], excused },
  };
}

export function missingFieldAdvice(
  { missingFields = [] }: Plan,
  ...fields: readonly string[]
): string {
  const option = `missing_fields = ${quotedText([...missingFields, ...fields].join(', '))}`;
  return `Change the query with CREATE OR REPLACE, or say WITH (${option}) there to go on with null.`;
}
