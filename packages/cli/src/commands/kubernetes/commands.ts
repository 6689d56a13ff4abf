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

export const kubernetesApply: Command = command({
  name: 'kubernetes apply',
  details: 'It does nothing if this version of the values was applied before.',
  positionals: 'FILE',
  options: {
    prune: {
      type: 'string',
      multiple: true,
      value: 'KIND=PATTERN',
      description: 'as for odradek apply',
    },
  },
  examples: ['odradek kubernetes apply resources.yaml'],
  run: async ({ options: { prune = [] }, positionals, context }) => {
    const words = [...positionals, ...prune.map((scope) => `--prune=${scope}`)];
    return (await import('./applying.ts')).applyOnce(words, context);
  },
});
