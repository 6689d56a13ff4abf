/** Names what fails in tiered storage, and how long the disks last without it. */
import type { Affected, BrokerGauge, Patient, Symptoms } from './check.ts';

const PREFIX = 'odradek_remote_storage_';
const units = [
  ['days', 86_400],
  ['hours', 3600],
  ['minutes', 60],
] as const;

/** `undefined` if no broker tells of tiered storage. */
export async function checkTier(
  { admin, how }: Pick<Patient, 'admin' | 'how'>,
  gauges: readonly BrokerGauge[],
): Promise<Symptoms | undefined> {
  if (!gauges.some(({ name }) => name.startsWith(PREFIX))) return undefined;
  const named = (kind: string) => gauges.filter(({ name }) => name === PREFIX + kind);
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
  const [unshared, unreadable] = [named('unshared'), named('unreadable')];
  // Records that seem lost may be in the other store, so nobody is advised to give them up.
  const [elsewhere, lost] = unshared.length > 0 ? [unreadable, []] : [[], unreadable];
  return {
    RemoteStorageFails: [...failing.values()]
      .toReversed()
      .map((each) => `${text(each)} (${outlookOf(each.broker)})`),
    RemoteRecordsUnreadable: lost.map((each) => ({
      text: text(each),
      names: namesIn(each.subject),
    })),
    RemoteStoreNotShared: [...unshared, ...elsewhere].map(text),
  };
}

/** Only a reason that names lost offsets gets a command that deletes records. */
function namesIn(reason: string): Affected['names'] {
  const [, topic, partition, last] =
    /^([\w.-]+)-(\d+), offsets \d+ to (\d+): /.exec(reason) ??
    /^([\w.-]+)-(\d+): .* lacks (?:offset|offsets \d+ to) (\d+)$/.exec(reason) ??
    [];
  if (topic === undefined) return {};
  return { TOPIC: topic, PARTITION: Number(partition), OFFSET: Number(last) + 1 };
}
