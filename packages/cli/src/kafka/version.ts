/** The release of Apache Kafka whose protocol and tools this one follows. */
export const KAFKA_VERSION = '4.4.0';
