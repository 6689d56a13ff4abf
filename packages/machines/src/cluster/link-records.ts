/** The configuration records in which links and sites are kept. */
import type { Immutable } from '../machine.ts';
import type { ClusterEntryOf } from './entries.ts';
import { configKey } from './rules.ts';
import type { ClusterState } from './state.ts';

type ConfigEntry = ClusterEntryOf<'configRecord'>;

export function linkRecordOf(
  resourceType: number,
  resourceName: string,
  name: string,
  value: string | null,
): ConfigEntry {
  return { type: 'configRecord', resourceType, resourceName, name, value };
}

/** Removes all records of a resource. */
export function removalOf(
  state: Immutable<ClusterState>,
  type: number,
  resource: string,
): ConfigEntry[] {
  const names = state.configs.get(configKey(type, resource))?.keys() ?? [];
  return Array.from(names, (name) => linkRecordOf(type, resource, name, null));
}
