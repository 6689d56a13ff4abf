export type { AbortSignalLike, Clock, Timer } from './clock.ts';
export { ConfigError } from './config-error.ts';
export { DESCRIPTORS_ADVICE, type Descriptors, descriptorReserve } from './descriptors.ts';
export type {
  DirectoryEntry,
  Disk,
  DiskFile,
  DiskLock,
  FileRange,
  FileStatus,
  LentRange,
  OpenOptions,
} from './disk.ts';
export { DiskError } from './disk.ts';
export { type DiskTrouble, ignoreDiskError, isShortage, troubleOf } from './disk-trouble.ts';
export { subjectOf } from './distinguished-name.ts';
export { AnswerError, type FetchText, type FormToSend } from './fetch.ts';
export {
  type Kerberos,
  type KerberosClient,
  type KerberosContext,
  KerberosError,
  type KerberosLogin,
  type KerberosProblem,
} from './kerberos.ts';
export { Limiter } from './limiter.ts';
export { Blocks } from './memory/blocks.ts';
export { MemoryDisk, type MemoryDiskOptions } from './memory/disk.ts';
export {
  type DirectoryNode,
  namesOf,
  Tree,
  type TreeNode,
} from './memory/tree.ts';
export type {
  Address,
  Chunk,
  Connection,
  ConnectionHandler,
  ConnectOptions,
  ListenAddress,
  Listener,
  Network,
} from './network.ts';
export { NetworkError } from './network.ts';
export {
  type ByteRange,
  type ConditionalStore,
  type ObjectStore,
  observedStore,
  type StoredObject,
  StoreError,
} from './object-store.ts';
export { place } from './place.ts';
export type { KeyQuestion, Pool } from './pool.ts';
export type { Random } from './random.ts';
export { renewKeys } from './renew-keys.ts';
export { RepeatedWarnings } from './repeated-warnings.ts';
export type { Report, ReportFields } from './report.ts';
export { Sampler } from './sampler.ts';
export type {
  ClientTls,
  ServerTls,
  TlsIdentity,
  TlsOptions,
  TlsSession,
  TlsVersion,
} from './tls.ts';
export { drawUuid } from './uuid.ts';
export { exponentialMs, pauseOn, sleepOn, withJitter } from './waiting.ts';
export type { World } from './world.ts';
