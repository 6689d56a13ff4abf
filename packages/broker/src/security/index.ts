/**
 * `@odradek/broker/security`: the parts of the node's security that tools use, such as parsers of
 * settings, key stores and certificates.
 */

export { ConfigError } from '../config/config-error.ts';
export { loginFileIn } from '../config/sources.ts';
export { resolveVariables } from '../config/variables.ts';
export { Authorizer } from './authorization.ts';
export * from './certificate-authority.ts';
export { cipherName } from './ciphers.ts';
export { clientTls } from './client-tls.ts';
export { type JaasEntry, loginOf, parseJaas } from './jaas.ts';
export {
  expiryMsOf,
  pemCertificates,
  pemIdentity,
  storeCertificates,
  storeIdentity,
} from './key-stores.ts';
export { loginsIn } from './login-file.ts';
export { ownTokens } from './tokens/own-tokens.ts';
