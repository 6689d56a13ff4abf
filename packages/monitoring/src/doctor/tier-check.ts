/** Names what fails in tiered storage, and how long the disks last without it. */
import type { HealthGauge } from '@odradek/wire';
import type { Patient, Symptoms } from './check.ts';

type BrokerGauge = HealthGauge & { readonly broker: number };

const units = [
  ['days', 86_400],
  ['hours', 3600],
  ['minutes', 60],
] as const;

export async function tierSymptoms(
  { admin, how }: Pick<Patient, 'admin' | 'how'>,
  gauges: readonly BrokerGauge[],
): Promise<Symptoms> {
  const named = (kind: string) =>
    gauges.filter(({ name }) => name === `odradek_remote_storage_${kind}`);
  const text = ({ broker, subject }: BrokerGauge): string => `broker ${broker}: ${subject}`;
  // The failures of one broker mostly have one cause.
  const failing = new Map(
    named('failing')
      .toReversed()
      .map((each) => [each.broker, each]),
  );
  const directories =
    failing.size === 0
      ? []
      : await admin.describeLogDirectories([...failing.keys()], { ...how, partitions: [] });
  const outlookOf = (id: number): string => {
    const free = Math.min(
      ...directories
        .filter(({ broker }) => broker === id)
        .map(({ usableBytes }) => usableBytes ?? -1),
    );
    const rate = named('input_bytes_per_second').find(({ broker }) => broker === id)?.value;
    if (rate === 0) return 'its tiered topics do not grow now';
    const seconds = free / (rate ?? Number.NaN);
    if (!Number.isFinite(seconds) || seconds < 0) return 'it is unknown how long its disk lasts';
    const [unit, size] = units.find(([, each]) => seconds >= 2 * each) ?? ['seconds', 1];
    return `its disk lasts about ${Math.floor(seconds / size)} ${unit} at the current rate`;
  };
  return {
    RemoteStorageFails: [...failing.values()]
      .toReversed()
      .map((each) => `${text(each)} (${outlookOf(each.broker)})`),
    RemoteRecordsUnreadable: named('unreadable').map(text),
    RemoteStoreNotShared: named('unshared').map(text),
  };
}
