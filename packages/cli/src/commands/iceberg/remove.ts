/** Deletes the sink of a topic and its group. The table stays. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Admin } from '@odradek/client';
import { deleteConnector } from '@odradek/operations/apply';
import { SINK_GROUP_PREFIX } from '@odradek/operations/iceberg';
import { command } from '../../command-line/command.ts';
import { patiently, remoteWorker } from '../../connect/remote.ts';
import { withClient } from '../../connecting/client.ts';
import { placeOf } from '../../iceberg/sink-config.ts';
import { connectorNameOf, listSinks, sinkOptions, topicsOf } from '../../iceberg/sinks.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';

const SECOND_LOOK_MS = 1000;
const LOOKS_MAX = 10;

export const icebergRemove = command({
  name: 'iceberg remove',
  details:
    'Deletes the connector iceberg-TOPIC and its group. The table stays, and iceberg add goes on where it ends.',
  positionals: 'TOPIC',
  options: sinkOptions,
  examples: ['odradek iceberg remove orders'],
  run: async ({ options, positionals: [topic, ...rest], context }) => {
    if (topic === undefined || rest.length > 0)
      throw new UsageMistake('name one topic', 'odradek iceberg status');
    const name = connectorNameOf(topic);
    const group = SINK_GROUP_PREFIX + name;
    const ask = patiently(remoteWorker(options));
    await withClient(options, async (client) => {
      const admin = client.admin();
      const sinks = await listSinks(ask);
      const sink = sinks.get(name);
      if (!(await hasGroup(admin, group)) && sink === undefined) {
        const other = sinks.values().find(({ config }) => topicsOf(config).includes(topic));
        throw new CommandFailure(
          `there is no Iceberg sink ${name}`,
          other === undefined
            ? 'odradek iceberg status lists the tables.'
            : `The connector ${other.config.name} writes the table of ${topic}. Change its topics, or delete it.`,
        );
      }
      if (sink !== undefined) {
        await deleteConnector(ask, name);
        context.print(`Deleted the connector ${name}. The table stays: ${placeOf(sink.config)}`);
      }
      await deleteGroup(admin, group, context.signal);
      if (sink === undefined) context.print(`Deleted the group ${group} of a deleted connector.`);
    });
  },
});

/** A task stops a moment after its connector is deleted, and a last report would create the group again. */
async function deleteGroup(admin: Admin, group: string, signal: AbortSignal): Promise<void> {
  for (let count = 0; count < LOOKS_MAX; count++) {
    if (await hasGroup(admin, group)) await admin.deleteGroups([group], { signal });
    else if (count > 0) return;
    await sleep(SECOND_LOOK_MS, undefined, { signal });
  }
  throw new CommandFailure(
    `the group ${group} keeps getting offsets`,
    'A task still runs, perhaps on other workers. Stop it, and repeat this command.',
  );
}

async function hasGroup(admin: Admin, group: string): Promise<boolean> {
  return (await admin.listGroups()).some(({ id }) => id === group);
}
