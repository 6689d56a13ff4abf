export { StoreError } from '@odradek/world';
export { assumedRole } from './assumed-role.ts';
export { hasContent, type Look, S3Bucket } from './bucket.ts';
export { type CredentialSource, standardCredentials } from './credentials.ts';
export type { StoreOptions } from './requests.ts';
export { S3Store } from './s3-store.ts';
