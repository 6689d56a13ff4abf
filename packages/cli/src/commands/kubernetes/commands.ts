/** The commands that the containers of the Helm chart run. */
import { type Command, command } from '../../command-line/command.ts';
import { readClusterSpec } from './cluster-spec.ts';
import { writeProfiles } from './profile.ts';

export const kubernetesNode: Command = command({
  name: 'kubernetes node',
  details:
    'It formats an empty volume, joins the cluster, and is ready when its replicas are in sync. After SIGTERM it ' +
    'serves on until the cluster can do without it. See docs/deploy/kubernetes.md.',
  options: {},
  examples: ['odradek kubernetes node'],
  run: async ({ context }) => (await import('./pod-node.ts')).runPodNode(context),
});

export const kubernetesProfile: Command = command({
  name: 'kubernetes profile',
  details: 'The other commands of the pod then connect to the cluster as the user admin.',
  options: {},
  examples: ['odradek kubernetes profile'],
  run: async () => writeProfiles(readClusterSpec(), { isNode: false }),
});
