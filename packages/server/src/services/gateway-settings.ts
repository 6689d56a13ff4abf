/** The gateway's settings, which are the same in a node and for `odradek gateway`. */
import { serviceConfigs } from '@odradek/broker/service-settings';
import { ConfigError } from '@odradek/world';
import { type ConfigOf, settingOf, splitList } from '@odradek/world/settings';
import { isLoopbackHost } from '@odradek/world/text';

const SECRET_LENGTH_MIN = 32;

export const gatewaySettings = {
  'gateway.anonymous.enable': settingOf(serviceConfigs['gateway.anonymous.enable']),
  'gateway.allowed.origins': {
    ...settingOf(serviceConfigs['gateway.allowed.origins']),
    parse: (text: string) => splitList(text).map((each) => (each === '*' ? each : originOf(each))),
  },
  'gateway.peers': {
    ...settingOf(serviceConfigs['gateway.peers']),
    parse: (text: string) => splitList(text).map(originOf),
  },
  'gateway.secret': settingOf(serviceConfigs['gateway.secret']),
};

/** Throws `ConfigError` if a gateway on this host would be open to the network without the user's saying so. */
export function checkExposure(
  config: ConfigOf<typeof gatewaySettings>,
  { host, hasLogin }: { readonly host: string; readonly hasLogin: boolean },
): void {
  if (hasLogin || isLoopbackHost(host) || config['gateway.anonymous.enable']) return;
  throw new ConfigError(
    'the gateway would let everybody on the network read and write topics: give the cluster a SASL listener, let the gateway listen on localhost, or set gateway.anonymous.enable=true',
  );
}

/** Tickets hold passwords, and a short secret could be brute-forced offline from one. Throws `ConfigError`. */
export function checkedSecret(secret: string | null | undefined): string | undefined {
  if (!secret || secret.length >= SECRET_LENGTH_MIN) return secret || undefined;
  throw new ConfigError(
    `gateway.secret must have at least ${SECRET_LENGTH_MIN} random characters, as from openssl rand -hex 32`,
  );
}

/** As browsers write it. */
function originOf(text: string): string {
  const url = URL.parse(text);
  if (url !== null && /^https?:$/.test(url.protocol) && url.pathname === '/' && !text.includes('*'))
    return url.origin;
  throw new ConfigError(`${text} must be a scheme and a host, such as https://example.com:8443`);
}
