/**
 * Builds the records for a dead-letter queue: headers that say which record a share group has given up,
 * and its key and value if the group asks for copies.
 *
 * Spec: KIP-1191; the headers and their order are those of Kafka 4.4.
 */
import type { DeadLetter } from '@odradek/machines/shares';
import { BatchBuilder, type NewRecord, RecordsError } from '@odradek/wire/records';
import { DiskError } from '@odradek/world';
import type { Replica } from '../replicas/replica.ts';
import { NotLoaded, recordsBetween } from './records-between.ts';
import type { SharedPartition } from './shared-partition.ts';

/** Letters that are not written yet, in the order in which their records were given up. */
export interface Unwritten {
  readonly letters: DeadLetter[];
  /** The records of the first letter below this offset are written. */
  fromOffset: number;
}

interface LetterBatch {
  readonly builder: BatchBuilder;
  /** How many letters end in this batch. */
  readonly letterCount: number;
  /** The `fromOffset` of the letter that follows those. */
  readonly fromOffset: number;
}

const RECORDS_MAX = 500;

const causes: Readonly<Record<DeadLetter['cause'], string>> = {
  rejected: 'Offset rejected by client.',
  'delivered-too-often': 'Offset delivery count exceeded the threshold.',
};

/** Ends early, and may then be empty, at records that are being loaded from remote storage. */
export function nextLetterBatch(
  partition: SharedPartition,
  unwritten: Unwritten,
  { bytesMax, timestamp }: { readonly bytesMax: number; readonly timestamp: number },
): LetterBatch {
  const copies = partition.settings.copiesDeadLetters;
  let builder = new BatchBuilder({ bytesMax });
  let { fromOffset } = unwritten;
  let letterCount = 0;
  try {
    for (const letter of unwritten.letters) {
      const first = Math.max(letter.firstOffset, fromOffset);
      for (const { offset, key, value } of originals(partition.replica, first, letter.lastOffset)) {
        const headers = headersOf(partition, letter, offset);
        const bare: NewRecord = { timestamp, key: null, value: null, headers };
        const record = copies ? { ...bare, key, value } : bare;
        if (builder.recordCount === RECORDS_MAX || !builder.hasRoomFor(record))
          return { builder, letterCount, fromOffset };
        builder.append(record);
        // Only the first record can exceed the limit. The queue would never accept its copy.
        if (builder.plainSize > bytesMax) {
          builder = new BatchBuilder({ bytesMax });
          builder.append(bare);
        }
        fromOffset = offset + 1;
      }
      letterCount++;
      fromOffset = 0;
    }
  } catch (error) {
    if (!(error instanceof NotLoaded)) throw error;
  }
  return { builder, letterCount, fromOffset };
}

/** The records in a range. An offset that is deleted or cannot be read has no key and no value. */
function* originals(
  replica: Replica,
  firstOffset: number,
  lastOffset: number,
): Generator<Pick<NewRecord, 'key' | 'value'> & { readonly offset: number }> {
  let offset = firstOffset;
  for (; offset < replica.logStartOffset && offset <= lastOffset; offset++)
    yield { offset, key: null, value: null };
  try {
    for (const record of recordsBetween(replica, offset, lastOffset)) {
      yield record;
      offset = record.offset + 1;
    }
  } catch (error) {
    if (!(error instanceof RecordsError) && !(error instanceof DiskError)) throw error;
    for (; offset <= lastOffset; offset++) yield { offset, key: null, value: null };
  }
}

function headersOf(
  { key, replica }: SharedPartition,
  { deliveryCount, cause }: DeadLetter,
  offset: number,
): { key: string; value: Uint8Array }[] {
  const texts: readonly (readonly [string, string])[] = [
    ['topic', replica.topic],
    ['partition', String(key.partition)],
    ['offset', String(offset)],
    ['group', key.groupId],
    ['delivery.count', String(deliveryCount)],
    ['message', causes[cause]],
  ];
  return texts.map(([name, text]) => ({ key: `__dlq.errors.${name}`, value: Buffer.from(text) }));
}
