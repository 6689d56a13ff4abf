/** Checks logins by connecting to the cluster with them, and finds how a user's queries reach it. */
import {
  AuthenticationError,
  Client,
  ClusterLogins,
  claimedUser,
  type NodeClientOptions,
  type SaslSettings,
  TooManyLoginsError,
} from '@odradek/client';
import type { Login } from '@odradek/rest';
import { type Access, clientOptionsOf, type PlainSasl } from '../model/access.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { SqlOptions } from './options.ts';

export class Logins {
  readonly #options: SqlOptions;
  readonly #cluster: ClusterLogins;

  constructor(options: SqlOptions) {
    this.#options = options;
    this.#cluster = new ClusterLogins({
      client: clientOptionsOf(this.#access(undefined, undefined)),
      mechanisms: options.loginMechanisms ?? [],
      subjectClaim: options.subjectClaim,
    });
  }

  /** The name that the brokers give the user, for the audit log, `current_user` and the owner of a view. */
  userOf(login: Login | undefined): string {
    if (login === undefined) return 'ANONYMOUS';
    return claimedUser(login, this.#options.subjectClaim).name ?? 'a token';
  }

  /** Without a login, that of the connection settings. It is asked for each statement, since keys and tokens are renewed. */
  async accessOf(login: Login | undefined): Promise<Access> {
    const { client, userClient = client } = this.#options;
    const options = login ? { ...userClient, sasl: await this.#checked(login) } : userClient;
    return this.#access(login, await plainSaslOf(options));
  }

  #access(login: Login | undefined, sasl: PlainSasl | undefined): Access {
    const { client, userClient = client, registry } = this.#options;
    const { sasl: _own, ...withoutLogin } = userClient;
    return {
      client: withoutLogin,
      sasl,
      registry: registry && { ...registry, ...(login && { auth: login }) },
    };
  }

  async #checked(login: Login): Promise<SaslSettings> {
    const accepted = await this.#cluster.check(login).catch((error: unknown) => {
      if (error instanceof TooManyLoginsError)
        throw new SqlError(sqlStates.tooBusy, `${error.message}. ${error.advice}`);
      if (!(error instanceof AuthenticationError)) throw error;
      const message = `The SQL service ${error.message}. ${error.advice}`;
      throw new SqlError(sqlStates.connectionFailure, message);
    });
    if (accepted !== undefined) return accepted.sasl;
    const what = login.type === 'token' ? 'token' : 'user name and password';
    throw new SqlError(sqlStates.invalidLogin, `The cluster does not accept this ${what}.`);
  }
}

export async function plainSaslOf(options: NodeClientOptions): Promise<PlainSasl | undefined> {
  const { sasl } = options;
  if (sasl?.mechanism === 'OAUTHBEARER') return { ...sasl, token: await sasl.token() };
  if (sasl?.mechanism !== 'AWS_MSK_IAM') return sasl;
  // The login is signed for each host: those that this connection reaches, and all brokers.
  const byHost = new Map<string, string>();
  const message = async (host: string): Promise<string> => {
    const signed = await sasl.message(host);
    byHost.set(host, signed);
    return signed;
  };
  await using client = new Client({ ...options, sasl: { ...sasl, message } });
  const { brokers } = await client.admin().describeCluster();
  await Promise.all(brokers.map(({ host }) => message(host)));
  return { mechanism: sasl.mechanism, byHost };
}
