/**
 * A member of a share group on its own machine. It fetches records, and accepts, rejects, releases,
 * gives back or forgets them. It uses the protocol directly, so that the node is tested and not our client.
 */

import type { ShareHistory } from '../checkers/shares.ts';
import { NoAnswer, type Respondent } from '../cluster/asker.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import { Refused } from '../requests/questions.ts';
import {
  type Acknowledgement,
  acknowledgeShares,
  type FetchedShares,
  fetchShares,
} from '../requests/share-questions.ts';
import type { WorkloadContext } from './workload.ts';

interface ShareMemberOptions {
  readonly memberId: string;
  readonly groupId: string;
  readonly topicId: string;
  readonly partitions: readonly number[];
  /** By partition. */
  readonly histories: readonly ShareHistory[];
  /** Accepts all records. */
  readonly acceptsAll: boolean;
}

const ACCEPT = 1;
const RELEASE = 2;
const REJECT = 3;
/** Records at multiples of this are mostly given back, often more times than the delivery limit. */
const UNSEEN_EVERY = 16;
const WAIT_MS = 300;
const RECORDS_MAX = 20;
const PAUSE_MS_MAX = 300;

export class ShareMember {
  readonly #context: WorkloadContext;
  readonly #options: ShareMemberOptions;
  readonly #random: SimulatedRandom;
  readonly #asker: Respondent;
  readonly #clock: { monotonicMs(): number; sleep(ms: number): Promise<void> };
  #epoch = 0;

  constructor(context: WorkloadContext, options: ShareMemberOptions) {
    this.#context = context;
    this.#options = options;
    this.#random = context.random.fork(`share member ${options.memberId}`);
    const world = context.cluster.client(options.memberId);
    this.#asker = context.cluster.asker(world);
    this.#clock = context.witness.world.clock;
  }

  /** Runs until `isOver` returns true. */
  async run(isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      try {
        await this.#round();
      } catch (error) {
        if (!(error instanceof NoAnswer || error instanceof Refused)) throw error;
        this.#startAgain();
        await this.#clock.sleep(this.#random.between(50, PAUSE_MS_MAX));
      }
      if (!this.#options.acceptsAll) {
        if (this.#random.chance(0.03)) this.#startAgain();
        await this.#clock.sleep(this.#random.between(0, PAUSE_MS_MAX));
      }
    }
    this.#startAgain();
  }

  /** The node releases the member's records when it notices the closed connection. */
  #startAgain(): void {
    for (const history of this.#histories) history.releasing(this.#options.memberId);
    this.#asker.close();
    this.#epoch = 0;
  }

  async #round(): Promise<void> {
    const { topicId, partitions } = this.#options;
    const histories = this.#histories;
    const askedMs = this.#clock.monotonicMs();
    const wish = { recordsMax: RECORDS_MAX, waitMsMax: WAIT_MS };
    let fetched: FetchedShares;
    try {
      fetched = await fetchShares(this.#asker, this.#session, topicId, partitions, wish);
    } catch (error) {
      if (error instanceof NoAnswer) for (const history of histories) history.fetchUnanswered();
      throw error;
    }
    this.#epoch += 1;
    for (const history of histories) history.sessionLives(this.#options.memberId, askedMs);
    for (const topic of fetched) {
      for (const { partitionIndex, errorCode, acquiredRecords } of topic.partitions) {
        const history = this.#options.histories[partitionIndex];
        if (errorCode !== 0) throw new Refused(errorCode, 'a fetched partition');
        if (history === undefined) continue;
        const offsets = this.#note(history, acquiredRecords, askedMs);
        await this.#acknowledge(partitionIndex, history, offsets, askedMs);
      }
    }
  }

  #note(
    history: ShareHistory,
    acquired: readonly { firstOffset: number; lastOffset: number; deliveryCount: number }[],
    askedMs: number,
  ): number[] {
    const nowMs = this.#clock.monotonicMs();
    const { memberId } = this.#options;
    const offsets: number[] = [];
    for (const { firstOffset, lastOffset, deliveryCount } of acquired) {
      if (deliveryCount > 1) this.#context.probes.reached('shared record delivered again');
      for (let offset = firstOffset; offset <= lastOffset; offset += 1) {
        history.delivered(offset, { memberId, deliveryCount, askedMs, nowMs });
        offsets.push(offset);
      }
    }
    return offsets;
  }

  async #acknowledge(
    partition: number,
    history: ShareHistory,
    offsets: readonly number[],
    askedMs: number,
  ): Promise<void> {
    const acknowledgements: Acknowledgement[] = [];
    for (const offset of offsets) {
      const isUnseen =
        !this.#options.acceptsAll && offset % UNSEEN_EVERY === 0 && this.#random.chance(0.9);
      const type = isUnseen ? RELEASE : this.#verdict();
      if (type !== undefined) acknowledgements.push({ offset, type, isUnseen });
    }
    if (acknowledgements.length === 0) return;
    const { memberId, topicId } = this.#options;
    for (const { offset, type } of acknowledgements) {
      if (type === RELEASE) history.releasing(memberId, offset);
      else history.endAsked(memberId, offset);
    }
    const where = { topicId, partition };
    const error = await acknowledgeShares(this.#asker, this.#session, where, acknowledgements);
    this.#epoch += 1;
    if (error !== 0) throw new Refused(error, 'an acknowledged partition');
    const nowMs = this.#clock.monotonicMs();
    for (const { offset, type, isUnseen } of acknowledgements) {
      if (isUnseen === true) history.givenBack(offset, { askedMs, nowMs });
      if (type !== RELEASE) history.endConfirmed(offset, nowMs);
    }
  }

  /** Undefined means that the record is not acknowledged, so its lock expires. */
  #verdict(): number | undefined {
    if (this.#options.acceptsAll) return ACCEPT;
    const chance = this.#random.integer(100);
    if (chance < 70) return ACCEPT;
    if (chance < 75) return REJECT;
    return chance < 92 ? RELEASE : undefined;
  }

  get #histories(): readonly ShareHistory[] {
    const { partitions, histories } = this.#options;
    return partitions.flatMap((partition) => histories[partition] ?? []);
  }

  get #session(): { groupId: string; memberId: string; epoch: number } {
    const { groupId, memberId } = this.#options;
    return { groupId, memberId, epoch: this.#epoch };
  }
}
