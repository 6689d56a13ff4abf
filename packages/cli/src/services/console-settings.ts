/** The console's settings, which are the same in a node and for `odradek console`. */
import { ConfigError } from '@odradek/broker';
import type { ConsoleOptions } from '@odradek/console';

export const consoleSettings = [
  'console.read.only',
  'console.masked.fields',
  'console.path.prefix',
  'console.oidc.issuer.url',
  'console.oidc.client.id',
  'console.oidc.client.secret',
  'console.oidc.scope',
] as const;

/** `get` returns an empty text for what is not set. Throws `ConfigError`. */
export function consoleOptionsOf(
  get: (name: (typeof consoleSettings)[number]) => string,
): Partial<ConsoleOptions> {
  const oidc = {
    issuerUrl: get('console.oidc.issuer.url'),
    clientId: get('console.oidc.client.id'),
    clientSecret: get('console.oidc.client.secret') || undefined,
    scope: get('console.oidc.scope') || 'openid',
  };
  if (oidc.issuerUrl !== '' && !(URL.canParse(oidc.issuerUrl) && oidc.clientId !== ''))
    throw new ConfigError(
      'console.oidc.issuer.url must be a URL, and needs console.oidc.client.id',
    );
  const maskedFields = get('console.masked.fields')
    .split(',')
    .map((each) => each.trim())
    .filter(Boolean);
  const wrong = maskedFields.find((rule) => !/^(?:(?:[\w.-]+|[\w.-]*\*):)?[^:*]+$/.test(rule));
  if (wrong !== undefined)
    throw new ConfigError(
      `console.masked.fields: ${wrong} must be FIELD, TOPIC:FIELD or PREFIX*:FIELD`,
    );
  return {
    isReadOnly: get('console.read.only') === 'true',
    maskedFields,
    pathPrefix: get('console.path.prefix'),
    oidc: oidc.issuerUrl === '' ? undefined : oidc,
  };
}
