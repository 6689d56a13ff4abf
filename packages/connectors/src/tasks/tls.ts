/** The keys and certificates of a connector, as PEM files. */
import { readFileSync } from 'node:fs';
import { type ConfigOf, setting } from '@odradek/connect';
import { decodeText, tidyPem } from '@odradek/world/text';

export const tlsSettings = {
  'ssl.certificate.location': setting.string(
    "A PEM file with the connector's own certificate.",
    null,
  ),
  'ssl.key.location': setting.string('A PEM file with its key.', null),
  'ssl.ca.location': setting.string(
    'A PEM file with certificates. The other side must show one that they signed.',
    null,
  ),
};

/** For a server or a client of `node:tls`. */
export function tlsOptions(config: ConfigOf<typeof tlsSettings>): {
  cert?: string;
  key?: string;
  ca?: string;
  requestCert?: boolean;
} {
  const {
    'ssl.certificate.location': cert,
    'ssl.key.location': key,
    'ssl.ca.location': ca,
  } = config;
  const read = (path: string, label: 'CERTIFICATE' | 'PRIVATE KEY' = 'CERTIFICATE'): string =>
    tidyPem(decodeText(readFileSync(path)), label);
  return {
    ...(cert !== null && { cert: read(cert), key: read(key ?? cert, 'PRIVATE KEY') }),
    ...(ca !== null && { ca: read(ca), requestCert: true }),
  };
}
