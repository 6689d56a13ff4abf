/**
 * Producer ids, handed to brokers in blocks so that no id is ever given twice.
 *
 * Spec: KIP-730.
 */
import { errorCode } from '@odradek/wire/errors';
import { firstProducerIdOf } from '@odradek/wire/site-model';
import type { Decision, Immutable } from '../machine.ts';
import type { BrokerStep, ClusterReplyOf } from './commands.ts';
import type { ClusterEntry, ClusterEntryOf } from './entries.ts';
import { refusal, success } from './outcomes.ts';
import { brokerOf } from './registration.ts';
import { siteOf } from './site-state.ts';
import type { ClusterState } from './state.ts';

const PRODUCER_ID_BLOCK_SIZE = 1000;

export function applyProducerIds(
  state: ClusterState,
  { nextProducerId, brokerId, brokerEpoch }: ClusterEntryOf<'producerIdsRecord'>,
): void {
  state.producerIds = { nextProducerId, brokerId, brokerEpoch };
}

export function allocateProducerIds(
  state: Immutable<ClusterState>,
  { brokerId, brokerEpoch, lowestId = 0 }: BrokerStep & { readonly lowestId?: number },
): Decision<ClusterEntry, ClusterReplyOf<'allocateProducerIds'>> {
  const none = { firstProducerId: -1, count: 0 };
  const broker = brokerOf(state, brokerId, brokerEpoch);
  if ('errorCode' in broker) return { entries: [], reply: { ...broker, ...none } };
  const firstProducerId = Math.max(
    state.producerIds.nextProducerId,
    lowestId,
    firstProducerIdOf(siteOf(state).term),
  );
  const nextProducerId = firstProducerId + PRODUCER_ID_BLOCK_SIZE;
  // Ids are plain numbers here, which are exact up to 2⁵³.
  if (!Number.isSafeInteger(nextProducerId)) {
    const reply = refusal(errorCode.UNKNOWN_SERVER_ERROR, 'Exhausted all producerIds');
    return { entries: [], reply: { ...reply, ...none } };
  }
  return {
    entries: [{ type: 'producerIdsRecord', brokerId, brokerEpoch, nextProducerId }],
    reply: { ...success, firstProducerId, count: PRODUCER_ID_BLOCK_SIZE },
  };
}
