/** Searches by time in a whole log, of which a part may be remote. They reject with a `StoreError`. */
import type { TimestampOffset } from '@odradek/log';
import { StoreError } from '@odradek/world';
import type { RemoteRecords } from './remote-records.ts';
import type { Replica } from './replica.ts';

export async function wholeOffsetForTimestamp(
  replica: Replica,
  timestamp: number,
): Promise<TimestampOffset | undefined> {
  // First, because local segments may be deleted during the other search.
  const local = replica.log.offsetForTimestamp(timestamp);
  if (timestamp > (replica.log.remote.state?.maxTimestamp ?? -1)) return local;
  return (await remoteOf(replica).offsetForTimestamp(timestamp)) ?? local;
}

export async function wholeMaxTimestampOffset(
  replica: Replica,
): Promise<TimestampOffset | undefined> {
  const local = replica.log.maxTimestampOffset();
  const localMax = local?.timestamp ?? -1;
  if (localMax > (replica.log.remote.state?.maxTimestamp ?? -1)) return local;
  const remote = remoteOf(replica);
  const remoteMax = await remote.maxTimestamp();
  return remoteMax < localMax ? local : ((await remote.offsetForTimestamp(remoteMax)) ?? local);
}

function remoteOf({ remote }: Replica): RemoteRecords {
  if (remote === undefined) throw new StoreError('remote.log.storage.url is not set');
  return remote;
}
