/** The members of the controller quorum: role, lag and address. */
import type { QuorumDescription, QuorumMember } from '@odradek/client';
import { ZERO_UUID } from '@odradek/wire';
import { CommandFailure } from '../process/failure.ts';
import { tableOf } from '../process/output.ts';

type Role = 'leader' | 'voter' | 'observer';

export interface Member extends QuorumMember {
  readonly role: Role;
  /** The number of missing records. */
  readonly lag: number;
  /** `host:port`; undefined if unknown. */
  readonly address: string | undefined;
}

/** The leader comes first. */
export function membersOf(quorum: QuorumDescription): readonly Member[] {
  const { leaderId, voters, observers, nodes } = quorum;
  const end = voters.find(({ id }) => id === leaderId)?.logEndOffset ?? quorum.highWatermark;
  const shown = (member: QuorumMember, role: Role): Member => {
    const [at] =
      role === 'observer' ? [] : (nodes.find(({ id }) => id === member.id)?.listeners ?? []);
    const lag = Math.max(0, end - member.logEndOffset);
    return { ...member, role, lag, address: at && `${at.host}:${at.port}` };
  };
  return [
    ...voters.filter(({ id }) => id === leaderId).map((member) => shown(member, 'leader')),
    ...voters.filter(({ id }) => id !== leaderId).map((member) => shown(member, 'voter')),
    ...observers.map((member) => shown(member, 'observer')),
  ];
}

/** Without directory ids, the voters come from `controller.quorum.voters`, which is static. */
export function checkChangeable({ voters }: QuorumDescription): void {
  if (voters.some(({ directoryId }) => directoryId !== ZERO_UUID)) return;
  throw new CommandFailure(
    'the voters are fixed by controller.quorum.voters, because kraft.version is 0',
    'Upgrade it first: kafka-features.sh … upgrade --feature kraft.version=1',
  );
}

export function membersTable(members: readonly Member[], nowMs: number): string {
  const since = (ms: number): string | undefined => (ms < 0 ? undefined : `${nowMs - ms} ms ago`);
  return tableOf(
    ['NODE', 'ROLE', 'ADDRESS', 'DIRECTORY', 'LOG END', 'LAG', 'HEARD', 'CAUGHT UP'],
    members.map(({ id, role, address, directoryId, logEndOffset, lag, ...times }) => [
      id,
      role,
      address,
      directoryId === ZERO_UUID ? undefined : directoryId,
      logEndOffset,
      lag,
      since(times.lastFetchMs),
      since(times.lastCaughtUpMs),
    ]),
  );
}
