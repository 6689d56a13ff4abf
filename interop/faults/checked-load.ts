/** Producers of three clients send to three nodes. Finally, all their records must exist, once and in order. */
import { join } from 'node:path';
import type { NodeCluster } from '../harness/brokers/cluster.ts';
import {
  assertWhole,
  checkRecords,
  type SteadyClient,
  type SteadySender,
  startSteady,
  steadyCommand,
} from '../harness/brokers/steady.ts';
import type { Score } from '../harness/suite.ts';

export const TOPIC = 'survives';
/** Each node leads one partition. */
export const ASSIGNMENTS: readonly (readonly number[])[] = [
  [1, 2, 3],
  [2, 3, 1],
  [3, 1, 2],
];
const CLIENTS: readonly SteadyClient[] = ['franz-go', 'java', 'odradek'];
const SECONDS_MAX = 2400;

interface Running {
  readonly client: SteadyClient;
  readonly sender: SteadySender;
  /** The file of its acknowledged records. */
  readonly acked: string;
}

interface CheckedLoad {
  /** Stops the producers, and reads the records back. */
  check(): Promise<void>;
}

/** `everyMs` is the interval between a producer's records for one partition. */
export async function startCheckedLoad(
  score: Score,
  nodes: NodeCluster,
  everyMs: number,
): Promise<CheckedLoad> {
  await nodes.createTopic(TOPIC, { assignments: ASSIGNMENTS });
  await nodes.whenInSync(TOPIC);
  const place = { bootstrap: nodes.bootstrap, topic: TOPIC, partitions: ASSIGNMENTS.length };
  const running: Running[] = [];
  for (const client of CLIENTS) {
    const command = await steadyCommand(client);
    if (!command.ok) {
      score.skip(`the load of ${client}`, command.missing);
      continue;
    }
    const acked = join(nodes.node(1).folder, `${client}.acked`);
    const options = { ...place, everyMs, acked, name: client, secondsMax: SECONDS_MAX };
    running.push({ client, acked, sender: await startSteady(command.value, options) });
  }
  return {
    async check() {
      for (const { client, sender } of running) {
        await score.check(`all records of ${client} are acknowledged`, async () => {
          const { failed, failures } = await sender.stop();
          if (failed > 0) throw new Error(`${failed} failed: ${failures.join()}`);
        });
      }
      const reader = await steadyCommand('franz-go');
      if (!reader.ok) return score.skip('reading the records back', reader.missing);
      await score.check('nothing is lost, repeated or out of order', async () => {
        const files = running.map(({ acked }) => acked);
        const check = await checkRecords(place, files);
        score.say(`${check.read} records`);
        assertWhole(check);
      });
    },
  };
}
