/** Plans client quotas. */

import type { ClientQuota, QuotaEntityType } from '@odradek/client/any-world';
import { changeLines, type Planning, type Step } from './plan.ts';
import { DEFAULT_ENTITY, entityText, type QuotaResource } from './resources.ts';

const shapes: readonly (readonly QuotaEntityType[])[] = [
  ['user'],
  ['client-id'],
  ['user', 'client-id'],
  ['ip'],
];

export async function planQuotas(
  quotas: readonly QuotaResource[],
  planning: Planning,
): Promise<void> {
  const { admin, plan, pruning } = planning;
  if (quotas.length === 0 && !pruning.has('quotas')) return;
  const how = { signal: planning.signal };
  const existing = new Map<string, ClientQuota>();
  for (const types of shapes) {
    const filters = types.map((type) => ({ type }));
    for (const quota of await admin.describeClientQuotas(filters, how))
      existing.set(entityText(quota.entity), quota);
  }
  const stepOf = (verb: string, { entity, values }: ClientQuota, names: string[]): Step => {
    const before = existing.get(entityText(entity))?.values;
    const changed = Object.fromEntries(names.map((name) => [name, values[name] ?? null]));
    return {
      title: `${verb} quota of ${entityText(entity)}`,
      details: names.flatMap((name) => changeLines(name, before?.[name], values[name])),
      run: () => admin.alterClientQuotas([{ entity, values: changed }], how),
    };
  };
  for (const quota of quotas) {
    const before = existing.get(entityText(quota.entity))?.values;
    const names = Object.keys(quota.values).filter((name) => quota.values[name] !== before?.[name]);
    const others = Object.keys(before ?? {}).filter((name) => !(name in quota.values));
    if (pruning.covers('quotas', nameOf(quota))) names.push(...others);
    else if (others.length > 0) {
      const advice = `--prune quotas=${nameOf(quota)} removes it`;
      plan.notes.push(`keep ${others.join(', ')} of ${entityText(quota.entity)} (${advice})`);
    }
    if (names.length > 0) plan.changes.push(stepOf(before ? 'change' : 'create', quota, names));
  }
  const declared = new Set(quotas.map(({ entity }) => entityText(entity)));
  for (const { entity, values } of pruning.undeclared('quotas', plan, {
    all: [...existing.values()],
    nameOf,
    isDeclared: (each) => declared.has(entityText(each.entity)),
  }))
    plan.deletions.push(stepOf('delete', { entity, values: {} }, Object.keys(values)));
}

/** The user, or else the client id or the address. */
function nameOf({ entity }: ClientQuota): string {
  const names = [entity.user, entity['client-id'], entity.ip];
  return names.find((name) => name !== undefined) ?? DEFAULT_ENTITY;
}
