/** `@odradek/streams/operators`: what a compiler to topologies needs for operators and stores of its own. */

export { bufferOf, readByteString, writeByteString } from '../records/bytes.ts';
export { NO_HEADERS } from '../records/headers.ts';
export { hashOf, hashSeed } from '../records/key-hash.ts';
export { decodeOffsetMetadata } from '../runtime/offset-metadata.ts';
export { type ByteStore, type ByteStores, MemoryByteStores } from '../stores/byte-store.ts';
export { StoreDefinition } from '../stores/definition.ts';
export type { Operator, OperatorContext } from '../topology/operator.ts';
