/**
 * Says whether a node can be stopped now without making a partition unwritable or costing the quorum.
 * The exit status is 1 if not. Pods ask themselves the same before they stop.
 */

import type { Admin } from '@odradek/client';
import { describePatient } from '@odradek/monitoring';
import { some } from '@odradek/world/text';
import { wholeNumber } from '../../command-line/arguments.ts';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { describeStop, judgeStop } from '../../maintenance/stop-verdict.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { runningVoters } from '../../quorum/running-voters.ts';

export const clusterCanStop = command({
  name: 'cluster can-stop',
  options: {
    broker: { type: 'string', value: 'ID', description: 'the id of a broker or controller' },
    ...connectionOptions,
    ...outputOptions,
  },
  examples: ['odradek cluster can-stop --broker 2', 'odradek cluster can-stop --broker 2 --json'],
  run: async ({ options, context }) => {
    if (options.broker === undefined)
      throw new UsageMistake('--broker ID is required', 'odradek cluster can-stop --help');
    const nodeId = wholeNumber('broker', options.broker);
    return withClient(options, async (client) => {
      const admin = client.admin();
      const { signal } = context;
      const running = await othersRunning(admin, nodeId, signal);
      const view = await describeStop(admin, { nodeId, running, votersWanted: 0, signal });
      const { obstacle, interrupted } = judgeStop(view);
      const reasons = obstacle === undefined ? [] : [`Not yet: ${obstacle}.`];
      if (interrupted.length > 0) {
        reasons.push(
          `These need every member, so they are not writable while it is down: ${some(interrupted)}.`,
        );
      }
      const canStop = reasons.length === 0;
      const verdict = `Node ${nodeId} ${canStop ? 'can' : 'cannot'} stop without an interruption.`;
      context.print(
        options.json === true
          ? JSON.stringify({ nodeId, canStop, obstacle: obstacle ?? null, interrupted }, null, 2)
          : [verdict, ...reasons].join('\n'),
      );
      return canStop ? 0 : 1;
    });
  },
});

/** The metadata still has a node that has just stopped, so each must give a sign of life. */
async function othersRunning(
  admin: Admin,
  nodeId: number,
  signal: AbortSignal,
): Promise<Map<number, string | undefined>> {
  const { brokers, silent, fencedIds, quorum } = await describePatient(admin, { signal });
  if (quorum instanceof Error) throw quorum;
  if (quorum === undefined) {
    const advice = 'Stop no node now. `odradek doctor` says which controllers are missing.';
    throw new CommandFailure('the controller quorum has no leader', advice);
  }
  const known = [...brokers, ...quorum.voters, ...quorum.observers].map(({ id }) => id);
  if (![...known, ...fencedIds].includes(nodeId))
    throw new CommandFailure(`node ${nodeId} does not exist`);
  const others = quorum.voters.filter(({ id }) => id !== nodeId && !silent.has(id));
  const fetching = await runningVoters(
    admin,
    quorum,
    (ids) => others.every(({ id }) => ids.has(id)),
    signal,
  );
  const running = new Map<number, string | undefined>();
  for (const { id } of brokers) if (!silent.has(id)) running.set(id, undefined);
  for (const { id, directoryId } of others) if (fetching.has(id)) running.set(id, directoryId);
  running.delete(nodeId);
  return running;
}
