/**
 * What goes in and out of each topic, as numbers that only grow. Every replica holds the object of
 * its topic, so that counting is an addition. What deleted topics have counted stays in the total.
 *
 * Spec: Kafka's `kafka.server:type=BrokerTopicMetrics`.
 */
import { RecordsFault, type RecordsFaultId } from '@odradek/wire/records';

export class TopicTraffic {
  messagesIn = 0;
  bytesIn = 0;
  bytesOut = 0;
  bytesRejected = 0;
  replicationBytesIn = 0;
  replicationBytesOut = 0;
  produceRequests = 0;
  fetchRequests = 0;
  failedProduceRequests = 0;
  failedFetchRequests = 0;
  missingKeys = 0;
  wrongChecksums = 0;
  wrongNumbers = 0;

  countFault(fault: RecordsFaultId): void {
    const { keyMissing, crc, offsetRange, recordCount, sequence } = RecordsFault;
    if (fault === keyMissing) this.missingKeys++;
    if (fault === crc) this.wrongChecksums++;
    if (fault === offsetRange || fault === recordCount || fault === sequence) this.wrongNumbers++;
  }

  add(other: TopicTraffic): void {
    this.messagesIn += other.messagesIn;
    this.bytesIn += other.bytesIn;
    this.bytesOut += other.bytesOut;
    this.bytesRejected += other.bytesRejected;
    this.replicationBytesIn += other.replicationBytesIn;
    this.replicationBytesOut += other.replicationBytesOut;
    this.produceRequests += other.produceRequests;
    this.fetchRequests += other.fetchRequests;
    this.failedProduceRequests += other.failedProduceRequests;
    this.failedFetchRequests += other.failedFetchRequests;
    this.missingKeys += other.missingKeys;
    this.wrongChecksums += other.wrongChecksums;
    this.wrongNumbers += other.wrongNumbers;
  }
}

export class TopicTrafficTable {
  readonly #topics = new Map<string, TopicTraffic>();
  /** Of topics that are gone, and of requests that named none that is here. */
  readonly other: TopicTraffic = new TopicTraffic();

  of(topic: string): TopicTraffic {
    let traffic = this.#topics.get(topic);
    if (traffic === undefined) this.#topics.set(topic, (traffic = new TopicTraffic()));
    return traffic;
  }

  forget(topic: string): void {
    const traffic = this.#topics.get(topic);
    if (traffic === undefined) return;
    this.#topics.delete(topic);
    this.other.add(traffic);
  }

  get topics(): ReadonlyMap<string, TopicTraffic> {
    return this.#topics;
  }

  total(): TopicTraffic {
    const total = new TopicTraffic();
    total.add(this.other);
    for (const traffic of this.#topics.values()) total.add(traffic);
    return total;
  }
}
