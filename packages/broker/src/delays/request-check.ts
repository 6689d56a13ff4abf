/** Refuses a record for a staging topic that could not be delivered, while its producer can still be told. */
import type { LogError, RecordError, RecordInspector } from '@odradek/log';
import { errorCode } from '@odradek/wire/errors';
import { BATCH_HEADER_SIZE, laidOut, layOutRecord, RecordView } from '@odradek/wire/records';
import { InvalidRequest, stagedOf, writerEpochOf } from './staged.ts';

interface RequestRules {
  readonly nowMs: number;
  readonly target: string;
  readonly bytesMax: number;
  readonly needsKey: boolean;
  readonly takesIds: boolean;
  /** Set if the batch comes from the partition's forwarder, which must be that of the present leader. */
  readonly ownEpoch: number | undefined;
  /** The check of the target's schemas. */
  readonly next: RecordInspector | undefined;
}

export const IDS_MAX = 1_000_000;
const FAULTS_MAX = 100;
/** The header of a batch, and the due time. */
const ADDED_BYTES = BATCH_HEADER_SIZE + 32;

export class RequestCheck implements RecordInspector {
  refusal: LogError | undefined;
  readonly #rules: RequestRules;

  constructor(rules: RequestRules) {
    this.#rules = rules;
  }

  inspect(records: Buffer, start: number, end: number): void {
    const faults: RecordError[] = [];
    for (let at = start, batchIndex = 0; at < end && faults.length < FAULTS_MAX; batchIndex++) {
      const next = layOutRecord(records, at, end);
      laidOut.size = next - at;
      const message = this.#faultOf(new RecordView(records, 0, 0, -1, laidOut));
      if (message !== undefined) faults.push({ batchIndex, message });
      at = next;
    }
    if (faults[0] === undefined) {
      this.#rules.next?.inspect(records, start, end);
      this.refusal = this.#rules.next?.refusal;
      return;
    }
    this.refusal = {
      errorCode: errorCode.INVALID_RECORD,
      errorMessage: `A record cannot be delayed. ${faults[0].message}`,
      recordErrors: faults,
    };
  }

  #faultOf(record: RecordView): string | undefined {
    const { nowMs, target, bytesMax, needsKey, takesIds, ownEpoch } = this.#rules;
    if (writerEpochOf(record) !== ownEpoch)
      return 'Only the leader of the partition writes the header deliver-state.';
    if (ownEpoch !== undefined) return undefined;
    try {
      const { type } = stagedOf(record, nowMs);
      if (type === 'with id' && !takesIds)
        return `The partition remembers ${IDS_MAX.toLocaleString('en')} ids, which is its limit. Send it later, or without deliver-id.`;
    } catch (error) {
      if (error instanceof InvalidRequest) return error.message;
      throw error;
    }
    if (needsKey && !record.hasKey) return `It needs a key, since ${target} is compacted.`;
    if (record.size + ADDED_BYTES > bytesMax)
      return `Without compression, it is larger than max.message.bytes of ${target}.`;
    return undefined;
  }
}
