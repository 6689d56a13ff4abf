/** Removes a stopped and empty broker from the cluster's metadata. Spec: KIP-631. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Admin } from '@odradek/client';
import { some } from '@odradek/world/text';
import { wholeNumber } from '../../command-line/arguments.ts';
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';

const LOOKS_MAX = 15;
const LOOK_AGAIN_MS = 200;

export const clusterUnregister = command({
  name: 'cluster unregister',
  positionals: 'BROKER',
  options: connectionOptions,
  examples: ['odradek cluster unregister 4'],
  run: async ({ options, positionals: [given, ...rest], context }) => {
    if (given === undefined || rest.length > 0)
      throw new UsageMistake('name one broker', 'odradek cluster unregister --help');
    const id = wholeNumber('broker', given);
    await withClient(options, async (client) => {
      const admin = client.admin();
      const { signal } = context;
      const { brokers } = await admin.describeCluster({ includeFenced: true, signal });
      const broker = brokers.find((each) => each.id === id);
      if (broker === undefined) throw new CommandFailure(`broker ${id} is not registered`);
      const held = (await admin.describeTopics(undefined, { signal }))
        .filter(({ partitions }) => partitions.some(({ replicas }) => replicas.includes(id)))
        .map(({ name }) => name);
      if (held.length > 0) {
        const advice = `Move them first: odradek cluster drain --broker ${id}`;
        throw new CommandFailure(`broker ${id} has replicas of ${some(held)}`, advice);
      }
      if (!broker.isFenced && !(await isFencedSoon(admin, id, signal))) {
        const advice =
          'Stop it first. If it has just died, try again when its session has expired.';
        throw new CommandFailure(`broker ${id} is running`, advice);
      }
      await admin.unregisterBroker(id, { signal });
      context.print(`broker ${id} is unregistered`);
    });
  },
});

/** A broker that stopped without a controlled shutdown stays unfenced for a moment. */
async function isFencedSoon(admin: Admin, id: number, signal: AbortSignal): Promise<boolean> {
  for (let looks = 0; looks < LOOKS_MAX; looks++) {
    await pause(LOOK_AGAIN_MS, undefined, { signal });
    const { brokers } = await admin.describeCluster({ includeFenced: true, signal });
    if (brokers.some((each) => each.id === id && each.isFenced)) return true;
  }
  return false;
}
