/**
 * Says whether a node can be stopped now without making a partition unwritable or costing the quorum.
 * The exit status is 1 if not. Pods ask themselves the same before they stop.
 */

import { some } from '@odradek/world/text';
import { wholeNumber } from '../../command-line/arguments.ts';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { othersRunning } from '../../maintenance/others-running.ts';
import { describeStop, judgeStop } from '../../maintenance/stop-verdict.ts';
import { UsageMistake } from '../../process/failure.ts';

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
