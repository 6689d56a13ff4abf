/** Where the keys for S3 come from. */

interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/** Is asked for each request, and renews keys that expire. */
export type CredentialSource = (options: { forceRefresh: boolean }) => Promise<Credentials>;

/** Amazon's standard chain: the environment, profiles, a web identity, the container, the instance. */
export function standardCredentials(region: string, keyNames: string): CredentialSource {
  const {
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
    AWS_SESSION_TOKEN: sessionToken = '',
  } = process.env;
  if (accessKeyId && secretAccessKey)
    return async () => ({ accessKeyId, secretAccessKey, sessionToken });
  let chain: Promise<CredentialSource> | undefined;
  return async (options) => {
    chain ??= import('@aws-sdk/credential-provider-node').then(({ defaultProvider }) =>
      defaultProvider({ clientConfig: { region } }),
    );
    return (await chain)(options).catch((cause: Error) => {
      throw new Error(
        `there are no credentials for S3: ${cause.message}. Set ${keyNames}, or give the process a role`,
        { cause },
      );
    });
  };
}
