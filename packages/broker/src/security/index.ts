/**
 * `@odradek/broker/security`: the parts of the node's security that tools use, such as parsers of
 * settings, key stores and certificates.
 */

export { loginFileIn } from '@odradek/world/text';
export { ConfigError } from '../config/config-error.ts';
export { resolveVariables } from '../config/variables.ts';
export { Authorizer } from './authorization.ts';
export * from './certificate-authority.ts';
export {
  cipherName,
  clientTls,
  expiryMsOf,
  type JaasEntry,
  loginOf,
  loginsIn,
  ownTokens,
  parseJaas,
  pemCertificates,
  pemIdentity,
  storeCertificates,
  storeIdentity,
} from './credential-readers.ts';
export { storedAcls } from './described-acls.ts';
