/** The Iceberg sink's settings for Google Cloud Storage and Azure, with the names of Iceberg's library. */
import { setting } from '@odradek/connect';
import { httpUrl } from '../http/request.ts';

export const storeSettings = {
  'iceberg.catalog.gcp.auth.credentials-path': setting.string(
    "A file on the worker with the key of a Google service account. By default the catalog's token for the table is used, or else [the worker's login](../operate/object-stores.md#googles-logins).",
    null,
  ),
  'iceberg.catalog.gcp.auth.credentials-json': setting.password(
    "The content of a Google service account's key file, as an alternative to the path of the file.",
    null,
  ),
  'iceberg.catalog.gcs.oauth2.token': setting.password(
    'A token for Google Cloud Storage. The sink does not renew this token.',
    null,
  ),
  'iceberg.catalog.gcs.service.host': httpUrl(
    'The URL of a private endpoint or an emulator of Google Cloud Storage.',
    null,
  ),
  'iceberg.catalog.gcs.no-auth': setting.boolean(
    'Whether requests to Google Cloud Storage are sent without a token, for example to an emulator.',
    false,
  ),
  'iceberg.catalog.adls.auth.shared-key.account.name': setting.string(
    "The Azure storage account that the shared key belongs to. The default is the table's account.",
    null,
  ),
  'iceberg.catalog.adls.auth.shared-key.account.key': setting.password(
    "The shared key of the Azure storage account. By default, the sink uses [a shared access signature](stores.md#azure) from its own settings or from the catalog, or else the worker's credentials.",
    null,
  ),
  'iceberg.catalog.adls.token': setting.password(
    'A Microsoft Entra token for Azure. The sink does not renew this token.',
    null,
  ),
};

const ofBucket = 'configure default encryption on the bucket instead';

export const unsupportedStoreSettings = {
  'iceberg.catalog.gcs.encryption-key': ofBucket,
  'iceberg.catalog.gcs.decryption-key': ofBucket,
  'iceberg.catalog.gcs.user-project': 'use a bucket without Requester Pays',
  'iceberg.catalog.gcs.impersonate.*': 'let the worker itself log in as that service account',
  'iceberg.catalog.adls.token-credential-provider':
    'use an account key or a shared access signature',
};

/** The first two end with an account, and are read from the properties. No request needs a project. */
export const otherStoreSettings = [
  'iceberg.catalog.adls.sas-token.*',
  'iceberg.catalog.adls.connection-string.*',
  'iceberg.catalog.gcs.project-id',
];

export const WAREHOUSE_FORMS =
  'an absolute path, s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or abfss://CONTAINER@ACCOUNT.dfs.core.windows.net/PREFIX';

export function isWarehouse(place: string): boolean {
  return /^(\/|file:\/|((s3a?|gs):\/\/[^/@:]+|(abfs|wasb)s?:\/\/[^/@:]+@[\w-]+\.(dfs|blob)\.[\w.-]+)(\/|$))[^?#]*$/.test(
    place,
  );
}
