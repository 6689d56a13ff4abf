/** `@odradek/broker/migration`: what would stop or differ if a node of Apache Kafka became one of Odradek. */
export { diskDifferences, featureDifferences, lockedOut } from './cluster.ts';
export type { Difference } from './difference.ts';
export { trySettings } from './settings.ts';
export { storedDifferences } from './stored-settings.ts';
