/**
 * What the operator does when a node stops with an error that names a step. The node is started
 * again afterwards. Any other error fails the run.
 */
import { isActive } from '@odradek/machines/cluster';
import * as wire from '@odradek/wire/definitions';
import { filesOf, METADATA_LOG } from '../checkers/stored-batches.ts';
import { DATA, type SimulatedNode } from '../cluster/node.ts';
import { isPassing } from '../witness/witness.ts';
import type { WrittenPartition } from './partition.ts';
import type { Site } from './site.ts';

interface Step {
  readonly message: RegExp;
  readonly take: (node: SimulatedNode) => void;
}

const RECENT_MS = 1500;

export const STEPS: readonly Step[] = [
  { message: /storage reset-metadata/, take: emptyMetadataLog },
  { message: /Start this node again/, take: () => undefined },
];

/**
 * `cluster recover --execute`, only where the controller says that the disks are gone, and where no
 * other replica's broker has stopped since: the command would give up its records too.
 */
export async function goOnWithoutDisks(
  site: Site,
  partitions: readonly WrittenPartition[],
): Promise<void> {
  const { controller } = site;
  if (controller === undefined) return;
  const warnings = site.cluster
    .node(controller.nodeId)
    .lines.filter(
      ({ message, atMs }) =>
        message.endsWith('disks that are gone') && site.nowMs - atMs <= RECENT_MS,
    );
  const [warning] = warnings;
  if (warning === undefined) return;
  const topicPartitions = partitions
    .filter((where) => {
      const { fields } =
        warnings.find((each) => listed(each.fields['partitions'], where.name)) ?? {};
      const isKnown = (id: number): boolean =>
        isActive(controller.state, id) || listed(fields?.['brokers'], id);
      return fields !== undefined && site.stateOf(where)?.replicas.every(isKnown);
    })
    .map(({ topic, partition }) => ({ topic, partitions: [partition] }));
  if (topicPartitions.length === 0) return;
  const body = { electionType: 1, topicPartitions, timeoutMs: RECENT_MS };
  const asker = site.connect();
  try {
    await asker.ask({ ...wire.electLeaders, version: 2 }, body);
    site.reached('operator took the step that an error named', warning.message);
  } catch (error) {
    if (!isPassing(error)) throw error;
  } finally {
    asker.close();
  }
}

function listed(list: unknown, item: string | number): boolean {
  return String(list).split(',').includes(String(item));
}

function emptyMetadataLog({ machine: { drive } }: SimulatedNode): void {
  for (const path of filesOf(drive.image, METADATA_LOG).keys())
    drive.apply({ type: 'remove', path });
  drive.apply({ type: 'syncDirectory', path: `${DATA}/${METADATA_LOG}` });
}
