/** Names the topics whose delayed records are late, refused or paused. Jobs wait in the same way. */
import { ClientError } from '@odradek/client';
import { stagingTopicOf } from '@odradek/wire/delays';
import { DELAYED_SECONDS_MAX } from '../runbooks.ts';
import type { Affected, BrokerGauge, Patient, Symptoms } from './check.ts';
import { outcomeOf } from './patient.ts';
import { longTransactionsIn } from './transaction-check.ts';

const PREFIX = 'odradek_delayed_';

/** `undefined` if no broker has metrics of delayed delivery. */
export async function checkDelays(
  patient: Patient,
  gauges: readonly BrokerGauge[],
): Promise<Symptoms | undefined> {
  if (!gauges.some(({ name }) => name.startsWith(PREFIX))) return undefined;
  // The leaders of a topic's partitions each report it, and the highest value stays.
  const named = (kind: string): BrokerGauge[] => {
    const all = gauges.filter(({ name }) => name === PREFIX + kind);
    all.sort((a, b) => a.value - b.value);
    return [...new Map(all.map((each) => [each.subject, each])).values()];
  };
  const late = named('behind_seconds').filter(({ value }) => value > DELAYED_SECONDS_MAX);
  return {
    DelayedRecordsLate: await Promise.all(late.map((each) => latenessOf(patient, each))),
    DelayedRecordsRefused: named('refusing').map(({ subject, broker }) => {
      const [topic = '', error] = subject.split(',');
      return {
        text: `${topic}: ${error}, in the log of broker ${broker}`,
        names: { TOPIC: topic },
      };
    }),
    // Somebody has chosen that, so it is no finding.
    remarks: named('paused').map(
      ({ subject: topic }) =>
        `The delivery of delayed records to ${topic} is paused, and they go on waiting. ` +
        `\`odradek configs alter topic ${stagingTopicOf(topic)} --set delayed.delivery.enable=true\` resumes it.`,
    ),
  };
}

async function latenessOf(
  patient: Patient,
  { subject: topic, broker, value }: BrokerGauge,
): Promise<Affected> {
  const text = `${topic} on broker ${broker}: for ${Math.floor(value)} seconds`;
  // In a cluster that is not whole, waiting for the transactions could cost the finding itself.
  const isWhole = patient.silent.size === 0 && patient.quorum !== undefined;
  const ageMs = DELAYED_SECONDS_MAX * 1000;
  const found = isWhole
    ? await outcomeOf(patient, longTransactionsIn(patient, stagingTopicOf(topic), ageMs))
    : [];
  // The check of transactions tells why they cannot be described.
  const [open] = found instanceof ClientError ? [] : found;
  return {
    text: open === undefined ? text : `${text}, behind the open transaction ${open.text}`,
    names: { TOPIC: topic },
  };
}
