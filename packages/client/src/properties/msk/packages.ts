/** The client's optional packages for AWS. Within `try`, bundlers do not fail on one that is not installed. */
import type * as credentials from '@aws-sdk/credential-provider-node';
import type * as signer from 'aws4fetch';
import { AuthenticationError } from '../../errors/errors.ts';

export async function signerPackage(): Promise<typeof signer> {
  try {
    return await import('aws4fetch');
  } catch (cause) {
    throw missing('aws4fetch', cause);
  }
}

export async function credentialsPackage(): Promise<typeof credentials> {
  try {
    return await import('@aws-sdk/credential-provider-node');
  } catch (cause) {
    throw missing('@aws-sdk/credential-provider-node', cause);
  }
}

function missing(name: string, cause: unknown): AuthenticationError {
  const message = `a login to Amazon MSK needs the package ${name}`;
  return new AuthenticationError(message, cause, `Run npm install ${name}`);
}
