/** Checks whether the replicas of a broker that is down fit on the others, or would if one went down. */
import {
  type BalanceView,
  bytesInWords,
  planEvacuation,
  type Shortage,
  shortageInWords,
} from '@odradek/machines/balance';
import { describePlacement } from '@odradek/operations/moves';
import { type Patient, respondingIds, type Symptoms } from './check.ts';
import { stoppedBrokersOf } from './health.ts';

/** With more of each disk free, what one broker has fits on the others. */
const AMPLE_SHARE = 0.6;

export async function checkRoom(patient: Patient): Promise<Symptoms | undefined> {
  const { admin, how, brokers, partitions, silent } = patient;
  const stopped = stoppedBrokersOf(patient);
  const brokerCount = brokers.length + stopped.length;
  if (silent.size > 0 || partitions.every(({ replicas }) => replicas.length >= brokerCount))
    return undefined;
  if (stopped.length === 0) {
    // The sizes of all replicas are a large response.
    const ids = respondingIds(patient);
    const disks = await admin.describeLogDirectories(ids, { ...how, partitions: [] });
    if (disks.every((each) => each.usableBytes >= each.totalBytes * AMPLE_SHARE)) return {};
  }
  const signal = how.signal ?? AbortSignal.timeout(how.timeoutMs * 2);
  const view = await describePlacement(admin, { leaving: new Set(stopped), signal });
  if (stopped.length === 0) return { remarks: remarksOn(view) };
  return { NoRoomForReplicas: planEvacuation(view).shortages.map(shortageInWords) };
}

function remarksOn(view: BalanceView): string[] {
  const bytesOf = ({ directories = [] }: BalanceView['brokers'][number]): number =>
    directories.flatMap(({ replicas }) => replicas).reduce((sum, { size }) => sum + size, 0);
  const [largest] = view.brokers.toSorted((a, b) => bytesOf(b) - bytesOf(a));
  const brokers = view.brokers.map((each) =>
    each === largest ? ({ ...each, standing: 'leaving' } as const) : each,
  );
  const { shortages } = planEvacuation({ ...view, brokers });
  if (shortages.length === 0) return [];
  return [
    `If broker ${largest?.id} were lost, the others would have no room for ${sizeOf(shortages)} of its replicas.`,
  ];
}

function sizeOf(shortages: readonly Shortage[]): string {
  return bytesInWords(shortages.reduce((sum, { bytes }) => sum + bytes, 0));
}
