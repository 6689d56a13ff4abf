/**
 * Converts results to text, without values that differ between clusters, such as ids, times, sizes
 * and addresses. Equal texts mean equal behaviour.
 */
import { BrokerError, PartialError, TimeoutError } from '@odradek/client';

/** Only the presence of these values is compared. */
const own: ReadonlySet<string> = new Set([
  ...['port', 'producerId', 'memberId', 'coordinatorEpoch', 'leaderEpoch', 'groupEpoch'],
  ...['assignmentEpoch', 'memberEpoch', 'size', 'totalBytes', 'usableBytes', 'featuresEpoch'],
  ...['timestamp', 'lastTimestamp', 'logEndOffset', 'lastFetchMs', 'lastCaughtUpMs'],
  ...['highWatermark', 'startMs', 'clientId'],
]);
const UUID = /^[\w-]{22}$/;

export function comparable(value: unknown, folder: string): string {
  return JSON.stringify(alike(value, folder), undefined, 1) ?? 'nothing';
}

function alike(value: unknown, folder: string): unknown {
  if (value instanceof PartialError) {
    return Object.fromEntries(Array.from(value.failures, ([key, each]) => [key, nameOf(each)]));
  }
  if (value instanceof Error) return nameOf(value);
  if (typeof value === 'string') {
    return UUID.test(value) ? 'an id' : value.replaceAll(folder, '');
  }
  if (Array.isArray(value)) return inOrder(value.map((each) => alike(each, folder)));
  if (typeof value !== 'object' || value === null) return value;
  const pairs = Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(
    pairs.map(([key, each]) => [key, own.has(key) ? kindOf(each) : alike(each, folder)]),
  );
}

/** Sorts lists, whose order depends on the broker. */
function inOrder(list: readonly unknown[]): readonly unknown[] {
  if (!list.every((each) => typeof each === 'object')) return list;
  const byText = list.map((each) => ({ each, text: JSON.stringify(each) }));
  return byText.toSorted((a, b) => (a.text < b.text ? -1 : 1)).map(({ each }) => each);
}

/** For many of these values, -1 means that there is none, which must be the same. */
function kindOf(value: unknown): string {
  if (typeof value === 'number' && value < 0) return 'none';
  return value === null ? 'null' : typeof value;
}

function nameOf(error: Error): string {
  if (error instanceof TimeoutError && error.cause instanceof Error) return nameOf(error.cause);
  return `fails: ${error instanceof BrokerError ? error.error : `${error.name} ${error.message}`}`;
}
