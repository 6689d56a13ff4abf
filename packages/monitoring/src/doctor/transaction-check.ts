/**
 * Finds transactions that are open in a partition, and that their coordinator will not or cannot end.
 *
 * Spec: KIP-664.
 */
import { ClientError, isBrokerError, type TopicPartition } from '@odradek/client';
import {
  type Affected,
  forEach,
  LATEST,
  nameOf,
  offsetsAt,
  type Patient,
  SECOND_LOOK_MS,
  type Symptoms,
} from './check.ts';
import { copiedTopicsOf } from './link-check.ts';

interface OpenTransaction extends TopicPartition {
  readonly producerId: number;
  readonly startOffset: number;
}

const PARTITIONS_MAX = 500;
/** Flink keeps one open between checkpoints, which are seldom so far apart. */
const OPEN_MS_MAX = 300_000;
const STATE_TOPIC = '__transaction_state';
/** Only who may describe every transactional id is allowed to describe an arbitrary one. */
const UNUSED_ID = 'odradek-doctor-permission-check';
const endingStates = ['PrepareCommit', 'PrepareAbort'];
const ongoingStates = ['Ongoing', ...endingStates, 'PrepareEpochFence'];

export async function checkTransactions(patient: Patient): Promise<Symptoms> {
  const [blocked, copies] = await Promise.all([
    blockedPartitions(patient),
    copiedTopicsOf(patient),
  ]);
  const open = await openTransactions(
    patient,
    blocked.filter(({ topic }) => !copies.has(topic)),
  );
  const [hanging, stuck, long] = await Promise.all([
    checkHanging(patient, open),
    checkEnding(patient),
    longTransactions(patient, open, OPEN_MS_MAX),
  ]);
  return { ...hanging, ...stuck, TransactionOpen: long };
}

/** Those that are open in a topic, and began at least `ageMs` ago. */
export async function longTransactionsIn(
  patient: Patient,
  topic: string,
  ageMs: number,
): Promise<Affected[]> {
  const led = patient.partitions.filter((each) => each.topic === topic && each.leader >= 0);
  return longTransactions(patient, await openTransactions(patient, led), ageMs);
}

async function longTransactions(
  { admin, how, nowMs }: Patient,
  open: readonly OpenTransaction[],
  ageMs: number,
): Promise<Affected[]> {
  if (open.length === 0) return [];
  const producerIds = [...new Set(open.map(({ producerId }) => producerId))];
  const listed = await admin.listTransactions({ ...how, producerIds, states: ['Ongoing'] });
  const long: Affected[] = [];
  await forEach(listed, async ({ transactionalId: id }) => {
    const found = await admin.describeTransaction(id, how);
    if (found?.state !== 'Ongoing' || nowMs - found.startMs < ageMs) return;
    const since = new Date(found.startMs).toISOString();
    const where = found.partitions.slice(0, 3).map(nameOf).join(', ');
    long.push({ text: `${id}, begun at ${since}, in ${where}`, names: { ID: id } });
  });
  return long;
}

/** Ending takes milliseconds, unless a partition does not take the marker. */
async function checkEnding(patient: Patient): Promise<Symptoms> {
  const first = await overdueEndings(patient);
  if (first.length === 0) return {};
  await patient.clock.sleep(SECOND_LOOK_MS, patient.how.signal);
  const second = new Set(await overdueEndings(patient));
  return { TransactionDoesNotEnd: first.filter((each) => second.has(each)) };
}

async function overdueEndings({ admin, how, clock }: Patient): Promise<readonly string[]> {
  const overdue: string[] = [];
  const listed = await admin.listTransactions({ ...how, states: endingStates });
  await forEach(listed, async ({ transactionalId: id }) => {
    const found = await admin.describeTransaction(id, how);
    if (found === undefined || !endingStates.includes(found.state)) return;
    const { state, coordinatorId, startMs, timeoutMs } = found;
    if (clock.nowMs() - startMs < timeoutMs) return;
    const since = new Date(startMs).toISOString();
    overdue.push(`${id}, begun at ${since}, is in ${state} on broker ${coordinatorId}`);
  });
  return overdue;
}

/** Age says nothing: records can have any timestamp, and a lost marker reopens a recent one too. */
async function checkHanging(patient: Patient, open: readonly OpenTransaction[]): Promise<Symptoms> {
  let suspects = await withoutCoordinator(patient, open);
  if (suspects.length === 0) return {};
  // A coordinator that is moving to another broker may be in no broker's list.
  await patient.clock.sleep(SECOND_LOOK_MS, patient.how.signal);
  suspects = await withoutCoordinator(patient, suspects);
  if (suspects.length > 0) await checkCoordinatorsVisible(patient);
  return {
    TransactionHangs: suspects.map(({ topic, partition, startOffset }) => ({
      text:
        `${nameOf({ topic, partition })} from offset ${startOffset}: kafka-transactions.sh abort ` +
        `--topic ${topic} --partition ${partition} --start-offset ${startOffset}`,
      names: { TOPIC: topic, PARTITION: partition, OFFSET: startOffset },
    })),
  };
}

/** Those with the most records that `read_committed` consumers cannot read. */
async function blockedPartitions(patient: Patient): Promise<readonly TopicPartition[]> {
  const ends = await offsetsAt(patient, LATEST);
  const stable = await offsetsAt(patient, LATEST, 'read_committed');
  const blocked = (each: TopicPartition): number =>
    (ends.get(nameOf(each)) ?? 0) - (stable.get(nameOf(each)) ?? 0);
  return patient.partitions
    .filter((each) => blocked(each) > 0)
    .sort((a, b) => blocked(b) - blocked(a))
    .slice(0, PARTITIONS_MAX);
}

async function openTransactions(
  { admin, how }: Patient,
  partitions: readonly TopicPartition[],
): Promise<readonly OpenTransaction[]> {
  const open: OpenTransaction[] = [];
  await forEach(partitions, async ({ topic, partition }) => {
    for (const producer of await admin.describeProducers({ topic, partition }, how)) {
      const { producerId, currentTransactionStartOffset: startOffset } = producer;
      if (startOffset >= 0) open.push({ topic, partition, producerId, startOffset });
    }
  });
  return open;
}

/**
 * A coordinator knows a partition from before its first record until after its marker. So it must
 * know a transaction that is open both before and after it is asked.
 */
async function withoutCoordinator(
  patient: Patient,
  open: readonly OpenTransaction[],
): Promise<readonly OpenTransaction[]> {
  if (open.length === 0) return [];
  const { admin, how } = patient;
  const producerIds = [...new Set(open.map(({ producerId }) => producerId))];
  const known = new Set<string>();
  await forEach(await admin.listTransactions({ ...how, producerIds }), async (listed) => {
    const described = await admin.describeTransaction(listed.transactionalId, how);
    if (described === undefined || !ongoingStates.includes(described.state)) return;
    for (const each of described.partitions) known.add(`${listed.producerId} ${nameOf(each)}`);
  });
  const unknown = open.filter((each) => !known.has(`${each.producerId} ${nameOf(each)}`));
  const partitions = new Map(unknown.map((each) => [nameOf(each), each]));
  const stillOpen = new Set((await openTransactions(patient, [...partitions.values()])).map(keyOf));
  return unknown.filter((each) => stillOpen.has(keyOf(each)));
}

/** Throws if the lists may lack a transaction, since aborting one that is ongoing would break it. */
async function checkCoordinatorsVisible({ admin, how, partitions }: Patient): Promise<void> {
  const states = partitions.filter(({ topic }) => topic === STATE_TOPIC);
  const leaderless = states.find(({ leader }) => leader < 0);
  if (leaderless !== undefined) {
    throw new ClientError(
      `a transaction is open, and ${nameOf(leaderless)} has no leader that could know it. ` +
        'Start the brokers of that partition.',
    );
  }
  try {
    await admin.describeTransaction(UNUSED_ID, how);
  } catch (error) {
    if (!isBrokerError(error, 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED')) throw error;
    throw new ClientError(
      'a transaction is open that this user may not describe. Allow Describe on all transactional ids.',
      { cause: error },
    );
  }
}

function keyOf(open: OpenTransaction): string {
  return `${open.producerId} ${nameOf(open)} ${open.startOffset}`;
}
