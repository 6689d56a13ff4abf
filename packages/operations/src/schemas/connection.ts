/** The login and the TLS settings for a schema registry, by the config names of Confluent's clients. */
import { clientSecurity } from '@odradek/client/properties';
import type { RegistryClientOptions } from '@odradek/client/schema-registry';

const PREFIX = 'schema.registry.';

/** Throws `PropertyError`. */
export function registrySecurity(
  all: ReadonlyMap<string, string>,
): Pick<RegistryClientOptions, 'auth' | 'tls'> {
  const own = new Map(
    [...all]
      .filter(([name]) => name.startsWith(PREFIX))
      .map(([name, value]) => [name.slice(PREFIX.length), value]),
  );
  const { tls } = clientSecurity(new Map([...own, ['security.protocol', 'SSL']]));
  const hasTlsSettings = own.keys().some((name) => name.startsWith('ssl.'));
  return {
    auth: authOf(new Map([...all, ...own])),
    tls: hasTlsSettings && typeof tls === 'object' ? tls : undefined,
  };
}

function authOf(settings: ReadonlyMap<string, string>): RegistryClientOptions['auth'] {
  const token = settings.get('bearer.auth.token');
  if (token !== undefined) return { token };
  const [username, ...rest] = settings.get('basic.auth.user.info')?.split(':') ?? [];
  return username === undefined ? undefined : { username, password: rest.join(':') };
}
