/** The keys and certificates of a connector, as PEM files. */
import { readFileSync } from 'node:fs';
import { type ConfigOf, type Properties, setting } from '@odradek/connect';
import { decodeText, tidyPem } from '@odradek/world/text';

export const tlsSettings = {
  'ssl.certificate.location': setting.string(
    "A PEM file with the connector's own certificate.",
    null,
  ),
  'ssl.key.location': setting.string(
    "A PEM file with the private key of the connector's certificate.",
    null,
  ),
  'ssl.ca.location': setting.string(
    'A PEM file with CA certificates. The other side of the connection must present a certificate that one of these CAs has signed.',
    null,
  ),
};

/** `plain` says why no TLS is used, if that is so. Nobody must believe in a protection that is not there. */
export function tlsFaults(
  config: ConfigOf<typeof tlsSettings>,
  { plain, isServer = false }: { readonly plain?: string | undefined; readonly isServer?: boolean },
): Properties {
  const names = ['ssl.certificate.location', 'ssl.key.location', 'ssl.ca.location'] as const;
  const given = names.filter((name) => config[name] !== null);
  if (plain !== undefined)
    return Object.fromEntries(given.map((name) => [name, `TLS is not used, because ${plain}`]));
  const lonely = given.find((name) => isServer || name === 'ssl.key.location');
  return lonely === undefined || given.includes('ssl.certificate.location')
    ? {}
    : { 'ssl.certificate.location': `${lonely} needs ssl.certificate.location` };
}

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
