/** Removes a stopped node from the cluster's metadata: its empty broker, and its controller. Spec: KIP-631, KIP-1312. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Admin, BrokerDescription } from '@odradek/client';
import { some } from '@odradek/world/text';
import { wholeNumber } from '../../command-line/arguments.ts';
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { unregisterControllerIfPossible } from '../../quorum/registration.ts';
import { followsQuorum } from '../../quorum/running-voters.ts';

const LOOKS_MAX = 15;
const LOOK_AGAIN_MS = 200;

export const clusterUnregister = command({
  name: 'cluster unregister',
  positionals: 'NODE',
  options: connectionOptions,
  examples: ['odradek cluster unregister 4'],
  run: async ({ options, positionals: [given, ...rest], context }) => {
    if (given === undefined || rest.length > 0)
      throw new UsageMistake('name one node', 'odradek cluster unregister --help');
    const id = wholeNumber('node', given);
    await withClient(options, async (client) => {
      const admin = client.admin();
      const { signal } = context;
      const { brokers } = await admin.describeCluster({ includeFenced: true, signal });
      const broker = brokers.find((each) => each.id === id);
      const isVoter = (await admin.describeQuorum({ signal })).voters.some(
        (each) => each.id === id,
      );
      if (broker !== undefined) {
        await checkRemovable(admin, broker, signal);
        await admin.unregisterBroker(id, { signal });
        context.print(`broker ${id} is unregistered`);
      } else if (isVoter) {
        const advice = `Remove it from the quorum first: odradek cluster remove-voter ${id}`;
        throw new CommandFailure(`controller ${id} is a voter`, advice);
      } else if (await followsQuorum(admin, id, signal)) {
        throw new CommandFailure(`node ${id} is running`, 'Stop it first.');
      }
      if (!isVoter && (await unregisterControllerIfPossible(admin, id, { signal }))) {
        context.print(`controller ${id} is unregistered`);
      } else if (broker === undefined) {
        const advice =
          'It may be unregistered already. Below metadata.version 4.4-IV2, a controller stays registered.';
        throw new CommandFailure(`broker ${id} is not registered`, advice);
      }
    });
  },
});

async function checkRemovable(
  admin: Admin,
  { id, isFenced }: BrokerDescription,
  signal: AbortSignal,
): Promise<void> {
  const held = (await admin.describeTopics(undefined, { signal }))
    .filter(({ partitions }) => partitions.some(({ replicas }) => replicas.includes(id)))
    .map(({ name }) => name);
  if (held.length > 0) {
    const advice = `Move them first: odradek cluster drain --broker ${id}`;
    throw new CommandFailure(`broker ${id} has replicas of ${some(held)}`, advice);
  }
  if (!isFenced && !(await isFencedSoon(admin, id, signal))) {
    const advice = 'Stop it first. If it has just died, try again when its session has expired.';
    throw new CommandFailure(`broker ${id} is running`, advice);
  }
}

/** A broker that stopped without a controlled shutdown stays unfenced for a moment. */
async function isFencedSoon(admin: Admin, id: number, signal: AbortSignal): Promise<boolean> {
  for (let looks = 0; looks < LOOKS_MAX; looks++) {
    await pause(LOOK_AGAIN_MS, undefined, { signal });
    const { brokers } = await admin.describeCluster({ includeFenced: true, signal });
    if (brokers.some((each) => each.id === id && each.isFenced)) return true;
  }
  return false;
}
