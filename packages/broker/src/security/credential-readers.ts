/** The client's readers of credentials. They throw `ConfigError` here, which has an error code. */
import { PropertyError } from '@odradek/client/connection';
import * as readers from '@odradek/client/credentials';
import { ConfigError } from '../config/config-error.ts';

export type { JaasEntry, ReadFile, StoreFile, TokenSetting } from '@odradek/client/credentials';
export {
  cipherName,
  expiryMsOf,
  isKerberosLogin,
  keyPathBeside,
} from '@odradek/client/credentials';

export const bytesOf: typeof readers.bytesOf = forNode(readers.bytesOf);
export const clientTls: typeof readers.clientTls = forNode(readers.clientTls);
export const gssapiSettings: typeof readers.gssapiSettings = forNode(readers.gssapiSettings);
export const kerberosLogin: typeof readers.kerberosLogin = forNode(readers.kerberosLogin);
export const loginOf: typeof readers.loginOf = forNode(readers.loginOf);
export const loginsIn: typeof readers.loginsIn = forNode(readers.loginsIn);
export const loginTls: typeof readers.loginTls = forNode(readers.loginTls);
export const ownTokens: typeof readers.ownTokens = forNode(readers.ownTokens);
export const parseJaas: typeof readers.parseJaas = forNode(readers.parseJaas);
export const pemCertificates: typeof readers.pemCertificates = forNode(readers.pemCertificates);
export const pemIdentity: typeof readers.pemIdentity = forNode(readers.pemIdentity);
export const storeCertificates: typeof readers.storeCertificates = forNode(
  readers.storeCertificates,
);
export const storeIdentity: typeof readers.storeIdentity = forNode(readers.storeIdentity);
export const textOf: typeof readers.textOf = forNode(readers.textOf);
export const withExtensions: typeof readers.withExtensions = forNode(readers.withExtensions);
export const withKeyBeside: typeof readers.withKeyBeside = forNode(readers.withKeyBeside);

export function forNode<Args extends unknown[], Result>(read: (...args: Args) => Result) {
  return (...args: Args): Result => {
    try {
      return read(...args);
    } catch (error) {
      throw error instanceof PropertyError ? new ConfigError(error.message) : error;
    }
  };
}
