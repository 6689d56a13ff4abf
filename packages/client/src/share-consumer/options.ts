/**
 * What a share consumer can be told, with its defaults: those of Kafka 4.3's KafkaShareConsumer
 * unless a comment says why not. What holds for all members of a group, such as how long a record is
 * locked, is a setting of the group: `Admin.alterConfigs`.
 */

import * as shapes from '../arguments/shapes.ts';
import { UsageError } from '../errors/errors.ts';
import type { AcknowledgementListener } from './results.ts';

export interface ShareConsumerOptions {
  /** The group whose members share the records. */
  readonly groupId: string;
  /** What to read: names, or a pattern that names have to match. */
  readonly topics?: string | readonly string[] | RegExp;
  /**
   * `implicit`: a record that is not acknowledged is accepted when the next one is asked for.
   * `explicit`: each record has to be acknowledged, which may be later than that, while the lock lasts.
   */
  readonly acknowledgement?: 'implicit' | 'explicit';
  /**
   * `batch_optimized`: records come in the batches in which they were written, which may be more than
   * `fetchRecordsMax`. `record_limit`: never more than that at a time (KIP-1206, from Kafka 4.2 on).
   */
  readonly acquireMode?: 'batch_optimized' | 'record_limit';
  /** With `all`, it also fetches the partitions of its topics that the group has assigned to others. */
  readonly partitions?: 'assigned' | 'all';
  /** How many records to have at a time. */
  readonly fetchRecordsMax?: number;
  readonly fetchBytesMin?: number;
  readonly fetchBytesMax?: number;
  readonly fetchWaitMsMax?: number;
  /** After this long acknowledgements leave by themselves, if no fetch takes them along before. */
  readonly acknowledgeWaitMsMax?: number;
  /** How long one record, or batch of records, may keep its reader busy. */
  readonly pollIntervalMsMax?: number;
  readonly rack?: string;
  readonly checkCrcs?: boolean;
  /** Told what became of each acknowledgement. */
  readonly onAcknowledged?: AcknowledgementListener;
}

export interface ShareConsumerSettings {
  readonly groupId: string;
  readonly isExplicit: boolean;
  readonly hasRecordLimit: boolean;
  readonly takesAllPartitions: boolean;
  readonly fetchRecordsMax: number;
  readonly fetchBytesMin: number;
  readonly fetchBytesMax: number;
  readonly fetchWaitMsMax: number;
  readonly acknowledgeWaitMsMax: number;
  readonly pollIntervalMsMax: number;
  readonly rack: string | null;
  readonly checkCrcs: boolean;
  readonly requestTimeoutMs: number;
  readonly onAcknowledged: AcknowledgementListener | undefined;
}

export function shareConsumerSettings(
  options: ShareConsumerOptions,
  client: { requestTimeoutMs: number },
): ShareConsumerSettings {
  shapes.check(options.groupId, shapes.text, 'the option groupId of a share consumer');
  if (options.groupId === '') throw new UsageError('groupId is empty');
  const { fetchRecordsMax = 500, acquireMode = 'batch_optimized' } = options;
  if (!Number.isSafeInteger(fetchRecordsMax) || fetchRecordsMax < 1) {
    throw new UsageError(`fetchRecordsMax must be a positive integer: ${fetchRecordsMax}`);
  }
  return {
    groupId: options.groupId,
    isExplicit: options.acknowledgement === 'explicit',
    hasRecordLimit: acquireMode === 'record_limit',
    takesAllPartitions: options.partitions === 'all',
    fetchRecordsMax,
    fetchBytesMin: options.fetchBytesMin ?? 1,
    fetchBytesMax: options.fetchBytesMax ?? 50 * 1024 * 1024,
    fetchWaitMsMax: options.fetchWaitMsMax ?? 500,
    acknowledgeWaitMsMax: options.acknowledgeWaitMsMax ?? 100,
    pollIntervalMsMax: options.pollIntervalMsMax ?? 300_000,
    rack: options.rack === undefined || options.rack === '' ? null : options.rack,
    checkCrcs: options.checkCrcs ?? true,
    requestTimeoutMs: client.requestTimeoutMs,
    onAcknowledged: options.onAcknowledged,
  };
}
