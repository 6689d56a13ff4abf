/** The TLS and proxy settings of all connectors that make HTTP requests. */
import { ConfigError, type ConfigOf, type Properties, setting } from '@odradek/connect';
import type { HttpRoute } from '@odradek/world/node/http';
import { demandNone } from '../tasks/checks.ts';
import { tlsFaults, tlsOptions, tlsSettings } from '../tasks/tls.ts';

export const routeSettings = {
  ...tlsSettings,
  'proxy.url': setting.parsed(parseProxy, 'PASSWORD')(
    'An HTTP proxy for this connector, as `http://HOST:PORT` or `http://USER:PASSWORD@HOST:PORT`.',
    null,
  ),
};

/** `urls` are all that the connector calls. */
export function routeFaults(
  config: ConfigOf<typeof routeSettings>,
  urls: readonly (string | null)[],
): Properties {
  const usesTls = [...urls, config['proxy.url']?.href].some((url) => /^https:/i.test(url ?? ''));
  return tlsFaults(config, { plain: usesTls ? undefined : 'no URL begins with https://' });
}

/** Reads the PEM files. */
export function routeOf(config: ConfigOf<typeof routeSettings>): HttpRoute {
  demandNone(tlsFaults(config, {}));
  const { cert, key, ca } = tlsOptions(config);
  const identity =
    cert === undefined || key === undefined ? undefined : { key, certificates: cert };
  return {
    tls: { identity, trust: ca === undefined ? undefined : [ca] },
    proxy: config['proxy.url'] ?? 'environment',
  };
}

function parseProxy(text: string): URL {
  const url = URL.parse(text);
  if (url !== null && /^https?:$/.test(url.protocol)) return url;
  throw new ConfigError('must start with http:// or https://');
}
