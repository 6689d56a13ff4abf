/**
 * The producer ids that this broker may assign. It requests the next block before the current one is
 * used up, so that producers hardly ever wait.
 *
 * Spec: KIP-730.
 */
import type { ProducerIdBlock } from '@odradek/machines/cluster';
import { MachineLogFailure } from '../hosting/machine-log.ts';
import type { Metadata } from './metadata.ts';

/** Requests the next block when fewer ids than this are left. */
const REFILL_BELOW = 100;

export class ProducerIds {
  readonly #allocate: () => Promise<ProducerIdBlock>;
  #next = 0;
  #end = 0;
  #following: ProducerIdBlock | undefined;
  #refill: Promise<void> | undefined;

  constructor(allocate: () => Promise<ProducerIdBlock>) {
    this.#allocate = allocate;
  }

  /** Returns a new id, at once if the block has any left. */
  next(): number | Promise<number> {
    if (this.#next === this.#end) this.#takeFollowing();
    if (this.#next === this.#end) return this.#refilled().then(() => this.next());
    const id = this.#next;
    this.#next += 1;
    if (this.#end - this.#next < REFILL_BELOW && this.#following === undefined) {
      // If this fails, the error is reported when the block is needed.
      this.#refilled().catch(() => undefined);
    }
    return id;
  }

  /** The ids that are left may be among those of the other site of a pair. */
  discard(): void {
    this.#next = this.#end;
    this.#following = undefined;
  }

  #takeFollowing(): void {
    if (this.#following === undefined) return;
    this.#next = this.#following.firstProducerId;
    this.#end = this.#next + this.#following.count;
    this.#following = undefined;
  }

  #refilled(): Promise<void> {
    this.#refill ??= this.#allocate()
      .then((block) => {
        this.#following = block;
      })
      .finally(() => {
        this.#refill = undefined;
      });
    return this.#refill;
  }
}

/** Asks the active controller for the next block. */
export async function allocateProducerIds(
  metadata: Pick<Metadata, 'submit' | 'nodeId' | 'brokerEpoch'>,
): Promise<ProducerIdBlock> {
  const { nodeId: brokerId, brokerEpoch } = metadata;
  const reply = await metadata.submit({ type: 'allocateProducerIds', brokerId, brokerEpoch });
  if (reply.errorCode !== 0) {
    throw new MachineLogFailure(reply.errorMessage ?? 'no producer ids');
  }
  return reply;
}
