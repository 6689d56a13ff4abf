/** What brokers have noticed about records: replicas that differ, and writes that they refuse. Apache Kafka reports none of it. */
import { REFUSED_BATCHES_MIN } from '../runbooks.ts';
import type { Affected, BrokerGauge, Symptoms } from './check.ts';

export function checkRecords(gauges: readonly BrokerGauge[]): Symptoms {
  const differences = gauges
    .filter(({ name }) => name === 'odradek_log_first_differing_offset')
    .map(differenceOf);
  return {
    // Several brokers may have found the same one.
    ReplicasDiffer: [...new Map(differences.map((each) => [each.text, each])).values()],
    WritesRefused: gauges
      .filter(({ name }) => name === 'odradek_recently_refused_batches')
      .filter(({ value }) => value >= REFUSED_BATCHES_MIN)
      .map(({ subject, broker, value }) => {
        const [topic = '', reason] = subject.split(',');
        return {
          text: `${topic} on broker ${broker}: ${value} batches (${reason})`,
          names: { TOPIC: topic },
        };
      }),
  };
}

/** The advice gets no broker's id, since the one that is named first need not be the wrong one. */
function differenceOf({ subject, value: offset }: BrokerGauge): Affected {
  const [topic = '', partition, type, broker, ...ids] = subject.split(',');
  const others = `${ids.length > 1 ? 'brokers' : 'broker'} ${ids.toSorted().join(', ')}`;
  const what =
    type === 'lacks-records'
      ? `lacks records of ${others}`
      : type === 'damaged'
        ? `has a damaged batch, unlike ${others}`
        : `has other records than ${others}`;
  return {
    text: `${topic}-${partition}: broker ${broker} ${what}, first at offset ${offset}`,
    names: { TOPIC: topic },
  };
}
