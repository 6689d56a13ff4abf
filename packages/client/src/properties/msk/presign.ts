/** Signs a URL in its query, with Amazon's Signature Version 4. */
import { signerPackage } from './packages.ts';

export interface AwsKeys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
  readonly expiration?: Date | undefined;
}

/** As long as Amazon's own libraries let a login be valid. */
const VALID_SECONDS = 900;

export async function presign(
  url: URL,
  { service, region, keys }: { service: string; region: string; keys: AwsKeys },
): Promise<URL> {
  const { AwsV4Signer } = await signerPackage();
  const { accessKeyId, secretAccessKey, sessionToken } = keys;
  const unsigned = new URL(url);
  unsigned.searchParams.set('X-Amz-Expires', String(VALID_SECONDS));
  const signer = new AwsV4Signer({
    ...{ url: unsigned.href, method: 'GET', signQuery: true, service, region },
    ...{ accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) },
  });
  return (await signer.sign()).url;
}
