/** Names what fails in tiered storage, and how long the disks last without it. */
import type { Affected, BrokerGauge, Patient, Symptoms } from './check.ts';

const PREFIX = 'odradek_remote_storage_';
const lossCodes: ReadonlySet<string | undefined> = new Set([
  'tier.records-missing',
  'tier.segment-unreadable',
]);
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
      .map((each) => affected(each, ` (${outlookOf(each.broker)})`)),
    RemoteRecordsUnreadable: lost.map((each) => ({ ...affected(each), names: namesOf(each) })),
    RemoteStoreNotShared: [...unshared, ...elsewhere].map((each) => affected(each)),
  };
}

function affected({ broker, subject, code }: BrokerGauge, outlook = ''): Affected {
  return { text: `broker ${broker}: ${subject}${outlook}`, names: {}, code };
}

/** The command that deletes records is filled in only for a code that is known to mean their loss. */
function namesOf({ code, records }: BrokerGauge): Affected['names'] {
  if (records === undefined || !lossCodes.has(code)) return {};
  return { TOPIC: records.topic, PARTITION: records.partition, OFFSET: records.toOffset };
}
