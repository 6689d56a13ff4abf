/** A new version of a view keeps the sampled types that the old one reads. A stray record must not change its plan. */
import { type ColumnPath, foldCase, type PartShape, type Shape } from '@odradek/records';
import type { SqlType } from '../model/types.ts';
import type { Plan } from '../views/plan/plan.ts';
import { usedFieldsOf } from '../views/plan/used-fields.ts';

export function withFormerTypes(
  found: Shape,
  { topic, part }: { readonly topic: string; readonly part: 'key' | 'value' },
  former: Plan | undefined,
): Shape {
  const input = former?.inputs.find((each) => each.topic === topic);
  if (former === undefined || input === undefined) return found;
  const { type } = input[part];
  if (input.columns.some(({ source }) => source === part)) return { ...found, type };
  const used = usedFieldsOf(former).flatMap((field) => (field.topic === topic ? [field.path] : []));
  return part === 'key' ? found : { ...found, type: keptType(type, found.type, used) };
}

function keptType(old: SqlType, now: SqlType | undefined, used: readonly ColumnPath[]): SqlType {
  if (now === undefined) return old;
  if (used.length === 0 || ('isUntyped' in old && old.isUntyped)) return now;
  if (old.kind === 'list' && now.kind === 'list')
    return { ...old, items: keptType(old.items, now.items, [[]]) };
  if (old.kind !== 'struct') return old;
  const present = now.kind === 'struct' ? now.fields : [];
  // In the former order, which a plan depends on too.
  const kept = old.fields.flatMap(({ name, type }) => {
    const within = used.flatMap((path) =>
      path.length === 0 || path[0] === foldCase(name) ? [path.slice(1)] : [],
    );
    const found = present.find((field) => field.name === name)?.type;
    return within.length === 0 && found === undefined
      ? []
      : { name, type: keptType(type, found, within) };
  });
  const added = present.filter(({ name }) => old.fields.every((field) => field.name !== name));
  return { kind: 'struct', fields: [...kept, ...added] };
}

/** State that knows keys by their bytes can go on while those have had only one schema. */
export function withFormerIdentity(
  key: PartShape,
  topic: string,
  former: Plan | undefined,
): PartShape {
  const input = former?.inputs.find((each) => each.topic === topic);
  const isByBytes =
    input?.key.isComparedByValues !== true &&
    input?.columns.some(({ source }) => source === 'key bytes');
  return isByBytes && (key.schemas?.count ?? 0) <= 1
    ? { ...key, isComparedByValues: undefined }
    : key;
}
