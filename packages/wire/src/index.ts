/**
 * The protocol as values: messages, their codecs, headers, APIs, uuids, errors. The definitions
 * have a face of their own (`@odradek/wire/definitions`), and so have record batches
 * (`@odradek/wire/records`).
 */
export { apiOf, apis, ownApis } from './apis.ts';
export { auditTags, hasAuditTag } from './audit-tag.ts';
export {
  backupTags,
  hasBackupTag,
  type ScramKeys,
  scramKeysIn,
  scramKeysTags,
} from './backup-tags.ts';
export { type CheckHealthRequest, type CheckHealthResponse, checkHealth } from './check-health.ts';
export { type Api, api } from './codec/api.ts';
export { decode, decodeFrom, encode, encodeChunks, encodeInto } from './codec/codec.ts';
export { complete, defaultValue } from './codec/defaults.ts';
export { UnsupportedMessageVersion } from './codec/layout.ts';
export { MalformedMessage, Reader } from './codec/reader.ts';
export type {
  Bytes,
  Chunk,
  Decoded,
  DecodedFields,
  Encodable,
  EncodableFields,
  Field,
  Fields,
  FileRange,
  Listener,
  MessageDefinition,
  MessageType,
  UnknownTag,
  VersionRange,
} from './codec/schema.ts';
export { isIn } from './codec/schema.ts';
// `metadataTopicUuid` and `zeroUuid` are the names of the first release.
export {
  isUuid,
  METADATA_TOPIC_UUID,
  METADATA_TOPIC_UUID as metadataTopicUuid,
  putUuid,
  uuidFromBytes,
  ZERO_UUID,
  ZERO_UUID as zeroUuid,
} from './codec/uuid.ts';
export { joinChunks, UnencodableValue, UnsupportedField, Writer } from './codec/writer.ts';
export {
  type BatchesDigest,
  batchesDigestIn,
  batchesDigestTags,
  comparisonResultIn,
  comparisonResultTags,
} from './comparison-tags.ts';
export {
  type ErrorCode,
  type ErrorName,
  errorCode,
  errorMessage,
  errorName,
  isRetriable,
} from './errors.ts';
export * from './former-names.ts';
export {
  correlationIdOfResponse,
  decodeRequestHead,
  encodeRequestFrame,
  encodeResponseFrame,
  type RequestHead,
  requestHeaderVersion,
  responseHeaderVersion,
  skipResponseHeader,
} from './headers.ts';
export {
  type GaugedRecords,
  type HealthGauge,
  hasHealthGauges,
  healthGaugesIn,
  healthGaugesTags,
} from './health-gauges.ts';
export {
  type UnreadableRange,
  unreadableRangesIn,
  unreadableRangesTags,
} from './unreadable-ranges.ts';
export { hasUnseenTag, unseenTags } from './unseen-tag.ts';
