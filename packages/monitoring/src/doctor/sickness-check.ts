/** Finds brokers that run but are sick. A fenced broker is asked too: if it responds, it is not down. */
import { type BrokerDescription, ClientError } from '@odradek/client';
import { type Cause, causeInWords, isCause } from '@odradek/machines/health';
import type { HealthGauge } from '@odradek/wire';
import { withTimeout } from '@odradek/world/node';
import type { Affected, Patient, Symptoms } from './check.ts';

/** All healthy brokers know the same, so nobody has to wait for a slow one. */
const ASK_MS = 900;

const adviceByCause: Readonly<Record<Cause, string>> = {
  'no-connection':
    "Check the firewall, the routes and the MTU between the brokers, in both directions, and the address of the inter-broker listener in this broker's `advertised.listeners`. If they are right, its process is stalled for seconds: check its disk and its processor.",
  'no-controller':
    "Check the firewall and the routes from this broker to the controllers' listeners. Its log says what it cannot reach.",
  'no-descriptors':
    'Raise its limit of open files, and look for clients that never close their connections.',
  'slow-disk':
    "Check its disk with `iostat -x 1` and in the kernel's log. A cloud volume may have used up its credits.",
  'slow-network': 'Check its network for delay and lost packets, for example with `mtr`.',
  'slow-processor':
    "Check what else runs on its machine, its container's CPU limit, and whether it swaps.",
  'wrong-clock':
    'Set its clock, and check its time service. Until then it uses the time of the other brokers.',
};

export async function checkSickness(patient: Patient): Promise<Symptoms> {
  const { brokers, fenced, silent } = patient;
  const asked = [...brokers.filter(({ id }) => !silent.has(id)), ...fenced];
  const gauges = await Promise.all(asked.map((broker) => gaugesIfAnswered(patient, broker)));
  const sick = new Map<string, Affected>();
  for (const { name, subject } of gauges.flat()) {
    const [id = '', cause = '', peer = '', avoided] = subject.split(',');
    if (name !== 'odradek_broker_sick' || !isCause(cause) || sick.has(id)) continue;
    const link = peer === '' ? '' : `. Only its link to broker ${peer} is affected`;
    const action = avoided === 'true' ? '' : '. Too few brokers are healthy to take over its work';
    const text = `broker ${id} ${causeInWords(cause)}${link}${action}`;
    sick.set(id, { text, code: cause, advice: adviceByCause[cause], names: { ID: Number(id) } });
  }
  return { BrokerSick: [...sick.values()] };
}

/** A sick broker may be fenced, but advice for a dead one would mislead. */
export function withoutSick(symptoms: Symptoms, { BrokerSick = [] }: Symptoms): Symptoms {
  const idOf = (each: string | Affected): unknown => typeof each !== 'string' && each.names['ID'];
  const sick = new Set(BrokerSick.map(idOf));
  return {
    ...symptoms,
    BrokerDown: symptoms.BrokerDown?.filter((each) => !sick.has(idOf(each))) ?? [],
  };
}

/** Other checks report a broker that does not respond, and a missing permission. */
function gaugesIfAnswered(
  { admin, clock }: Patient,
  broker: BrokerDescription,
): Promise<readonly HealthGauge[]> {
  return withTimeout(clock, ASK_MS, async (signal) => {
    try {
      return (
        (await admin.describeGauges(broker, { signal, timeoutMs: ASK_MS, lane: 'sickness' })) ?? []
      );
    } catch (error) {
      if (error instanceof ClientError || signal.aborted) return [];
      throw error;
    }
  });
}
