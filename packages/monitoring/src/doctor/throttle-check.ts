/**
 * Finds replication throttles that a reassignment has left behind.
 *
 * Spec: KIP-73.
 */
import { type Affected, type Patient, SECOND_LOOK_MS, type Symptoms, textOf } from './check.ts';

const rates = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate'];
const lists = ['leader.replication.throttled.replicas', 'follower.replication.throttled.replicas'];
/** `RATE;BROKERS;TOPICS;MOVES…`, with the brokers and topics that the balancer has throttled. */
const UNDER_WAY = 'auto.replica.rebalance.under.way';

export async function checkThrottles(patient: Patient): Promise<Symptoms> {
  const first = await idleThrottles(patient);
  if (first.length === 0) return {};
  // Tools set a throttle just before a reassignment, and remove it just after.
  await patient.clock.sleep(SECOND_LOOK_MS, patient.how.signal);
  const second = new Set((await idleThrottles(patient)).map(textOf));
  return { ThrottleLeftOver: first.filter(({ text }) => second.has(text)) };
}

/**
 * Tools set rates on single brokers, and list single replicas. A rate for the whole cluster and `*`
 * as a list are somebody's choice.
 */
async function idleThrottles(patient: Patient): Promise<Affected[]> {
  const { admin, how, brokers, partitions } = patient;
  const ofBrokers = await admin.describeConfigs(
    brokers.map(({ id }) => ({ type: 'broker', name: String(id) })),
    { ...how, keys: rates },
  );
  const hasRate = ofBrokers.some(({ entries }) =>
    entries.some(({ source }) => source.startsWith('DYNAMIC_')),
  );
  // Without a rate, the lists have no effect.
  if (!hasRate || (await admin.listReassignments(how)).length > 0) return [];
  const balanced = await throttledByBalancer(patient);
  const topics = new Set(partitions.map(({ topic }) => topic));
  const ofTopics = await admin.describeConfigs(
    Array.from(topics, (name) => ({ type: 'topic', name })),
    { ...how, keys: lists },
  );
  return [...ofBrokers, ...ofTopics].flatMap(({ type, name, entries }) => {
    const left = entries.filter(
      ({ source, value }) =>
        (source === 'DYNAMIC_BROKER_CONFIG' || source === 'DYNAMIC_TOPIC_CONFIG') &&
        value !== '' &&
        value !== '*',
    );
    if (left.length === 0 || balanced.has(`${type} ${name}`)) return [];
    const options = left.map((entry) => `--delete ${entry.name}`).sort();
    return {
      text: `${type} ${name}: odradek configs alter ${type} ${name} ${options.join(' ')}`,
      names: { TYPE: type, NAME: name, SETTING: left[0]?.name ?? '' },
    };
  });
}

/** Such as `broker 1` and `topic orders`. The controller removes their throttles by itself. */
async function throttledByBalancer({ admin, how }: Patient): Promise<ReadonlySet<string>> {
  const [cluster] = await admin.describeConfigs([{ type: 'broker', name: '' }], how);
  const value = cluster?.entries.find(({ name }) => name === UNDER_WAY)?.value ?? '';
  const [, brokers = '', topics = ''] = value.split(';');
  return new Set([
    ...brokers.split(',').map((id) => `broker ${id}`),
    ...topics.split(',').map((name) => `topic ${name}`),
  ]);
}
