/**
 * Runs `odradek apply` once for each version of the chart's values. A pod that Kubernetes only moves must
 * not run it again, since that would undo manual changes, and prune, at a time that nobody chose.
 */
import type { Context } from '../../process/context.ts';
import { apply } from '../apply.ts';
import { KubernetesApi } from './api.ts';
import { readClusterSpec, variable } from './cluster-spec.ts';
import { writeProfiles } from './profile.ts';

const APPLIED = 'odradek/applied-version';

export async function applyOnce(words: readonly string[], context: Context): Promise<void> {
  const spec = readClusterSpec();
  const api = new KubernetesApi(spec.namespace);
  const [name, version] = [`${spec.name}-apply`, variable('TEMPLATE_HASH')];
  const { annotations } = (await api.get('configmaps', name)).metadata;
  if (annotations?.[APPLIED] === version) return context.print('This version was applied before.');
  // If this version fails halfway, a return to the one before must apply that again.
  await api.annotateConfigMap(name, { [APPLIED]: null });
  writeProfiles(spec, { isNode: false });
  await apply.run([...words, '--wait=600'], context);
  await api.annotateConfigMap(name, { [APPLIED]: version });
}
