/**
 * Adds a controller to the voters. It must already follow the quorum, and this command waits until
 * it has caught up.
 *
 * Spec: KIP-853.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Admin, NewVoter, QuorumDescription } from '@odradek/client';
import { wholeNumber } from '../../command-line/arguments.ts';
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { checkChangeable, type Member, membersOf } from '../../quorum/members.ts';
import { CHANGE_TIMEOUT_SECONDS, changeVoters } from '../../quorum/voter-change.ts';

const HELP = 'odradek cluster add-voter --help';
const AGAIN_MS = 200;
/** A controller that has just started may not be listed yet. */
const APPEARS_MS = 5000;

export const clusterAddVoter = command({
  name: 'cluster add-voter',
  positionals: 'NODE',
  options: {
    at: {
      type: 'string',
      value: 'HOST:PORT',
      description: 'address of its controller listener',
    },
    timeout: {
      type: 'string',
      value: 'SECONDS',
      description: `how long to wait until it has caught up (default: ${CHANGE_TIMEOUT_SECONDS})`,
    },
    ...connectionOptions,
  },
  examples: ['odradek cluster add-voter 4 --at controller-4:9093'],
  run: async ({ options, positionals, context }) => {
    const id = wholeNumber('node', onlyNode(positionals, HELP));
    const at = addressOf(options.at);
    const seconds = wholeNumber('timeout', options.timeout ?? String(CHANGE_TIMEOUT_SECONDS), 1);
    await withClient(options, async (client) => {
      const admin = client.admin();
      const { signal } = context;
      const voter = await newVoter(admin, id, at, signal);
      await changeVoters(admin, { type: 'add', voter }, { timeoutMs: seconds * 1000, signal });
      context.print(`node ${id} is a voter now, with directory ${voter.directoryId}`);
    });
  },
});

export function onlyNode(positionals: readonly string[], hint: string): string {
  const [node, ...others] = positionals;
  if (node === undefined || others.length > 0)
    throw new UsageMistake('give exactly one node id', hint);
  return node;
}

function addressOf(text: string | undefined): { readonly host: string; readonly port: number } {
  const colon = text?.lastIndexOf(':') ?? -1;
  if (text === undefined || colon <= 0)
    throw new UsageMistake('no address given: --at HOST:PORT', HELP);
  const host = text.slice(0, colon).replace(/^\[(.*)\]$/, '$1');
  return { host, port: wholeNumber('at', text.slice(colon + 1), 1) };
}

/** Gets the directory id from the quorum, and the listener name from the other voters. */
async function newVoter(
  admin: Admin,
  id: number,
  at: { readonly host: string; readonly port: number },
  signal: AbortSignal,
): Promise<NewVoter> {
  let quorum = await admin.describeQuorum({ signal });
  checkChangeable(quorum);
  const untilMs = Date.now() + APPEARS_MS;
  let observer = followerIn(quorum, id);
  while (observer === undefined && Date.now() < untilMs) {
    await pause(AGAIN_MS, undefined, { signal });
    quorum = await admin.describeQuorum({ signal });
    observer = followerIn(quorum, id);
  }
  if (observer === undefined) {
    throw new CommandFailure(
      `node ${id} does not follow the quorum`,
      'Format it with --no-initial-controllers, name the controllers of this cluster in its ' +
        'controller.quorum.bootstrap.servers, and start it.',
    );
  }
  const owner = quorum.nodes.find(
    (node) =>
      node.id !== id &&
      node.listeners.some(({ host, port }) => host === at.host && port === at.port),
  );
  if (owner !== undefined) {
    throw new CommandFailure(
      `${at.host}:${at.port} is the address of voter ${owner.id}`,
      `With --at, give the address of the controller listener of node ${id}.`,
    );
  }
  const name = quorum.nodes[0]?.listeners[0]?.name;
  if (name === undefined) throw new CommandFailure('the voters’ listeners are unknown');
  return { id, directoryId: observer.directoryId, listeners: [{ name, ...at }] };
}

/** If the controller had another disk before, both may be listed: use the one that fetched last. */
function followerIn(quorum: QuorumDescription, id: number): Member | undefined {
  const members = membersOf(quorum).filter((member) => member.id === id);
  const voter = members.find(({ role }) => role !== 'observer');
  if (voter !== undefined) {
    throw new CommandFailure(
      `node ${id} is a voter already, with directory ${voter.directoryId}`,
      `If that disk is lost, remove it first: odradek cluster remove-voter ${id}`,
    );
  }
  return members.toSorted((a, b) => b.lastFetchMs - a.lastFetchMs)[0];
}
