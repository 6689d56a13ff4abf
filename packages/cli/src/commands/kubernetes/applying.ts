/**
 * Runs `odradek apply` once for each version of the chart's values and each cluster. A pod that Kubernetes only moves must
 * not run it again, since that would undo manual changes, and prune, at a time that nobody chose.
 */

import { deadlineIn, patiently } from '@odradek/operations/context';
import { withClient } from '../../connecting/client.ts';
import { operate } from '../../operating/operate.ts';
import type { Context } from '../../process/context.ts';
import { apply } from '../apply.ts';
import { KubernetesApi } from './api.ts';
import { readClusterSpec, variable } from './cluster-spec.ts';
import { writeProfiles } from './profile.ts';

const APPLIED = 'odradek/applied-version';
const WAIT_SECONDS = 600;

export async function applyOnce(words: readonly string[], context: Context): Promise<void> {
  const spec = readClusterSpec();
  const api = new KubernetesApi(spec.namespace);
  writeProfiles(spec, { isNode: false });
  const { clusterId } = await withClient({}, (client) =>
    operate(client.admin(), context, (operation) => {
      const { admin, signal } = operation;
      const deadline = deadlineIn(
        operation,
        WAIT_SECONDS * 1000,
        `Gave up after ${WAIT_SECONDS} s.`,
      );
      return patiently(operation, deadline, () => admin.describeCluster({ signal }));
    }),
  );
  const [name, version] = [`${spec.name}-apply`, `${variable('TEMPLATE_HASH')} ${clusterId}`];
  const { annotations } = (await api.get('configmaps', name)).metadata;
  if (annotations?.[APPLIED] === version) return context.print('This version was applied before.');
  // If this version fails halfway, a return to the one before must apply that again.
  await api.annotateConfigMap(name, { [APPLIED]: null });
  await apply.run([...words, `--wait=${WAIT_SECONDS}`], context);
  await api.annotateConfigMap(name, { [APPLIED]: version });
}
