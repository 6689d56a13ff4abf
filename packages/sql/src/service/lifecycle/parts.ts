/** The two identities with which views are changed: that of the service, and that of the user who asks. */
import type { Admin } from '@odradek/client';
import type { RegistryClient } from '@odradek/client/schema-registry';
import type { Report } from '@odradek/world';
import type { StoredCatalog } from '../../catalog/stored-catalog.ts';
import type { ViewVersion } from '../../catalog/stored-view.ts';
import type { Access } from '../../model/access.ts';
import type { Platform } from '../../model/platform.ts';
import { plainSaslOf } from '../logins.ts';
import type { SqlOptions } from '../options.ts';

/** What both a service and its worker have. */
export interface OwnParts {
  readonly platform: Platform;
  readonly options: SqlOptions;
  readonly report: Report;
  readonly catalog: StoredCatalog;
  readonly stopping: AbortSignal;
}

export interface Actor {
  readonly user: string;
  /** `undefined` if the user has the identity of the service. */
  readonly principal: string | undefined;
  /** Set if the service acts for the owner of this version. Then only its types may become wider. */
  readonly widened?: ViewVersion | undefined;
  /** The session's name for the database. */
  readonly database?: string | undefined;
  readonly admin: Admin;
  readonly registry: RegistryClient | undefined;
}

export function ownRegistryOf({
  platform,
  options,
  stopping,
}: OwnParts): RegistryClient | undefined {
  const { registry } = options;
  return (
    registry && platform.openRegistry({ ...registry, auth: loginOf(options), signal: stopping })
  );
}

export async function ownAccessOf({ options }: OwnParts): Promise<Access> {
  const { sasl: _, ...client } = options.client;
  const login = loginOf(options);
  const auth = typeof login?.token === 'function' ? { token: await login.token() } : login;
  const registry = options.registry && { ...options.registry, auth };
  return { client, sasl: await plainSaslOf(options.client), registry };
}

/** A registry that takes the logins of users also takes that of the service. */
function loginOf({ views, client: { sasl }, loginMechanisms }: SqlOptions) {
  if (views?.registryToken !== undefined) return { token: views.registryToken };
  if (sasl === undefined || loginMechanisms === undefined) return undefined;
  if ('password' in sasl && 'username' in sasl)
    return { username: sasl.username, password: sasl.password };
  if (sasl.mechanism !== 'OAUTHBEARER') return undefined;
  const token = async (): Promise<string> => {
    const given = await sasl.token();
    return typeof given === 'string' ? given : given.value;
  };
  return { token };
}
