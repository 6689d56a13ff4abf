/**
 * Removes a voter from the controller quorum. If it is the leader, another voter is elected. A
 * voter that is down is unregistered too; one that runs stays a controller that observes the quorum.
 *
 * Spec: KIP-853, KIP-1312.
 */

import type { Admin, QuorumDescription } from '@odradek/client';
import { wholeNumber } from '../../command-line/arguments.ts';
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { CommandFailure } from '../../process/failure.ts';
import { checkChangeable, type Member, membersOf } from '../../quorum/members.ts';
import { unregisterControllerIfPossible } from '../../quorum/registration.ts';
import { followsQuorum, runningVoters } from '../../quorum/running-voters.ts';
import { CHANGE_TIMEOUT_SECONDS, changeVoters } from '../../quorum/voter-change.ts';
import { onlyNode } from './add-voter.ts';

const HELP = 'odradek cluster remove-voter --help';

export const clusterRemoveVoter = command({
  name: 'cluster remove-voter',
  positionals: 'NODE',
  options: {
    force: { type: 'boolean', description: 'even if the remaining voters have no majority' },
    ...connectionOptions,
  },
  examples: ['odradek cluster remove-voter 4'],
  run: async ({ options, positionals, context }) => {
    const id = wholeNumber('node', onlyNode(positionals, HELP));
    await withClient(options, async (client) => {
      const admin = client.admin();
      const { signal } = context;
      const quorum = await admin.describeQuorum({ signal });
      checkChangeable(quorum);
      const voters = membersOf(quorum).filter(({ role }) => role !== 'observer');
      const voter = voters.find((member) => member.id === id);
      if (voter === undefined) {
        const those = voters.map((member) => member.id).join(', ');
        throw new CommandFailure(`node ${id} is not a voter`, `The voters are ${those}.`);
      }
      if (options.force !== true) await checkMajority(admin, quorum, voter, signal);
      const isRunning = await followsQuorum(admin, id, signal);
      const timeoutMs = CHANGE_TIMEOUT_SECONDS * 1000;
      await changeVoters(admin, { type: 'remove', voter }, { timeoutMs, signal });
      context.print(`node ${id} is no longer a voter`);
      if (!isRunning && (await unregisterControllerIfPossible(admin, id, { signal })))
        context.print(`controller ${id} is unregistered, because it is down`);
    });
  },
});

/** A majority of the remaining voters must be running; otherwise the quorum would stop working. */
async function checkMajority(
  admin: Admin,
  quorum: QuorumDescription,
  voter: Member,
  signal: AbortSignal,
): Promise<void> {
  const stay = quorum.voters.filter(({ id }) => id !== voter.id);
  if (stay.length === 0) {
    throw new CommandFailure('it is the only voter', 'Add another one first: cluster add-voter.');
  }
  const silentOf = (running: ReadonlySet<number>) => stay.filter(({ id }) => !running.has(id));
  const isMajority = (running: ReadonlySet<number>) => silentOf(running).length * 2 < stay.length;
  const running = await runningVoters(admin, quorum, isMajority, signal);
  if (isMajority(running)) return;
  const ids = silentOf(running)
    .map(({ id }) => id)
    .join(', ');
  throw new CommandFailure(
    `without node ${voter.id} there is no majority: no recent fetch from ${ids}`,
    'Start these nodes first, or use --force.',
  );
}
