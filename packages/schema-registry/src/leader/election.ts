/** This registry's membership in the group that elects the leader. */
import { type Client, type GroupMember } from '@odradek/client/any-world';
import type { Report } from '@odradek/world';
import {
  assignLeader,
  decodeAssignment,
  encodeIdentity,
  type Identity,
  type Outcome,
  PROTOCOL_NAME,
  PROTOCOL_TYPE,
  urlOf,
} from './protocol.ts';

export class Election {
  readonly ownUrl: string;
  readonly #client: Client;
  readonly #report: Report;
  readonly #groupId: string;
  readonly #identity: Identity;
  #member: GroupMember | undefined;
  #outcome: Outcome | undefined;

  constructor(client: Client, report: Report, groupId: string, identity: Identity) {
    this.#client = client;
    this.#report = report;
    this.#groupId = groupId;
    this.#identity = identity;
    this.ownUrl = urlOf(identity);
  }

  /** As the coordinator confirms it now; `undefined` while an election is under way. */
  async outcome(): Promise<Outcome | undefined> {
    if (this.#member !== undefined)
      return (await this.#member.confirm()) ? this.#outcome : undefined;
    // The failure of the last member is reported once, and the next call tries again.
    const failure = this.#outcome;
    this.#outcome = undefined;
    if (failure === undefined) this.join();
    return failure;
  }

  join(): void {
    const { host, port, master_eligibility: isEligible } = this.#identity;
    this.#member ??= this.#client.groupMember({
      groupId: this.#groupId,
      protocolType: PROTOCOL_TYPE,
      // After a crash, this registry need not wait for its own old session to end.
      groupInstanceId: `${host}-${port}${isEligible ? '' : '-follower'}`,
      protocols: () => new Map([[PROTOCOL_NAME, encodeIdentity(this.#identity)]]),
      assign: assignLeader,
      onAssigned: (assignment) => {
        this.#outcome = decodeAssignment(assignment);
        this.#report.info('the schema registries have held an election', { ...this.#outcome });
      },
      onLost: () => {
        this.#outcome = undefined;
      },
      onFailure: (error) => {
        void this.#member?.close();
        this.#member = undefined;
        this.#outcome = { problem: `${this.ownUrl} cannot be in their group: ${String(error)}` };
      },
    });
  }
}
