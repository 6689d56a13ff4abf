/** Finds a service that lets in the cluster's users, and logs in there as the profile does at the brokers. */
import { clientSecurity } from '@odradek/client/properties';
import type { HttpLogin } from '@odradek/world/text';
import { UsageMistake } from '../process/failure.ts';
import { type ConnectionChoice, settingsOf } from './client.ts';

export interface ServiceChoice extends ConnectionChoice {
  readonly url?: string | undefined;
}

interface ServiceKind {
  /** The option with its URL, if that is not `url`. */
  readonly option?: string;
  /** The config with its URL. */
  readonly setting: string;
  /** It belongs to the default broker. */
  readonly urlDefault: string;
  /** Such as `the SQL service of this cluster is unknown`. */
  readonly unknown: string;
}

/** Throws a `UsageMistake`. */
export function serviceOf(
  choice: ServiceChoice,
  { option = 'url', setting, urlDefault, unknown }: ServiceKind,
) {
  const settings = settingsOf(choice);
  const isLocal = /^(localhost|127\.0\.0\.1):9092\b/.test(
    choice['bootstrap-server'] ?? settings.get('bootstrap.servers') ?? 'localhost:9092',
  );
  const ownUrl = settings.get(setting) ?? (isLocal ? urlDefault : undefined);
  const url = choice.url ?? ownUrl;
  if (url === undefined) throw new UsageMistake(`${unknown}: use --${option} or ${setting}`);
  if (!/^https?:$/.test(URL.parse(url)?.protocol ?? ''))
    throw new UsageMistake(`${url} is not a URL such as ${urlDefault}`);
  // The password of the default profile is only for its own services.
  const { tls, sasl } = clientSecurity(
    url === ownUrl ? settings : settingsOf({ ...choice, 'bootstrap-server': url }),
  );
  const login = async (): Promise<HttpLogin | undefined> => {
    if (sasl === undefined) return undefined;
    if ('username' in sasl) return { username: sasl.username, password: sasl.password };
    if (!('token' in sasl)) return undefined;
    const token = await sasl.token();
    return { token: typeof token === 'string' ? token : token.value };
  };
  return { url, tls, login };
}
