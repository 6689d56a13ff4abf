/** A new version of a view keeps the sampled types that the old one reads. A stray record must not change its plan. */
import type { Shape } from '@odradek/records';
import type { Input } from '../views/plan/plan.ts';

export function withFormerTypes(
  found: Shape,
  part: 'key' | 'value',
  former: Input | undefined,
): Shape {
  if (former === undefined) return found;
  const sources = former.columns.map(({ source }) => source);
  const { type } = former[part];
  if (sources.includes(part)) return { ...found, type };
  const used = sources.flatMap((source) =>
    part === 'value' && typeof source === 'object' ? source.field : [],
  );
  if (type.kind !== 'struct' || used.length === 0) return found;
  const now = found.type.kind === 'struct' ? found.type.fields : [];
  // In the former order, which a plan depends on too.
  const kept = type.fields.flatMap((field) =>
    used.includes(field.name) ? field : (now.find(({ name }) => name === field.name) ?? []),
  );
  const added = now.filter(({ name }) => type.fields.every((field) => field.name !== name));
  return { ...found, type: { kind: 'struct', fields: [...kept, ...added] } };
}
