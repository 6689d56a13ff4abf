/**
 * Access control for a service that runs by itself, in front of any Kafka cluster. A caller is who
 * the cluster accepts with the same credentials, and may do what the cluster's ACLs allow. Audit
 * lines go to the service's log.
 */
import { Authorizer, storedAcls } from '@odradek/broker/security';
import {
  type AcceptedLogin,
  AuthenticationError,
  aclCreation,
  Client,
  ClusterLogins,
  isBrokerError,
  type NodeClientOptions,
} from '@odradek/client';
import {
  type AccessControl,
  type AuditedRequest,
  type Credentials,
  HttpError,
  type Identity,
  type Login,
  type Permission,
  type Sender,
} from '@odradek/rest';
import type { Report } from '@odradek/world';

interface ClusterAccessOptions {
  /** Its user needs Describe on the cluster, to read the ACLs. */
  readonly client: NodeClientOptions;
  /** The cluster does not tell these three, so they repeat its settings. */
  readonly superUsers: ReadonlySet<string>;
  readonly allowsWithoutEntry: boolean;
  readonly subjectClaim: string;
}

const REFRESH_MS = 5000;

export class ClusterAccess implements AccessControl {
  readonly #options: ClusterAccessOptions;
  readonly #report: Report;
  readonly #client: Client;
  readonly #logins: ClusterLogins;
  /** `undefined` if the cluster has no authorizer. */
  #authorizer: Authorizer | undefined;
  #timer: NodeJS.Timeout | undefined;

  static async start(options: ClusterAccessOptions, report: Report): Promise<ClusterAccess> {
    const access = new ClusterAccess(options, report);
    await access.#readAcls().catch(async (error: unknown) => {
      await access.stop();
      throw error;
    });
    const warn = (error: unknown): void =>
      report.warn('cannot read ACLs', { error: String(error) });
    access.#timer = setInterval(() => void access.#readAcls().catch(warn), REFRESH_MS);
    return access;
  }

  private constructor(options: ClusterAccessOptions, report: Report) {
    this.#options = options;
    this.#report = report;
    this.#client = new Client(options.client);
    this.#logins = new ClusterLogins(options);
  }

  async authenticate({ login, clientAddress }: Credentials): Promise<Identity | undefined> {
    if (login === undefined) return undefined;
    const accepted = await this.#check(login);
    if (accepted !== undefined) {
      const { principal, expiresAtMs } = accepted;
      return principal === undefined ? undefined : { principal, expiresAtMs };
    }
    const claimed = login.type === 'password' ? login.username : undefined;
    this.#report.info('audit: a login failed', { clientAddress, claimed });
    return undefined;
  }

  allows(sender: Sender, permission: Permission): boolean {
    return this.#authorizer?.allowsOnce(sender, permission) ?? true;
  }

  audit({ sender: { principal, clientAddress }, permission, ...request }: AuditedRequest): void {
    this.#report.info('audit', { principal, clientAddress, ...request, ...permission });
  }

  stop(): Promise<void> {
    clearInterval(this.#timer);
    return this.#client.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #check(login: Login): Promise<AcceptedLogin | undefined> {
    try {
      // The router remembers a login too, and both times together would delay a revocation.
      return await this.#logins.check(login, { isFresh: true });
    } catch (error) {
      const reason =
        error instanceof AuthenticationError
          ? 'TLS with the cluster has failed'
          : 'the cluster does not answer';
      throw new HttpError(503, `The credentials cannot be checked: ${reason}.`);
    }
  }

  async #readAcls(): Promise<void> {
    try {
      const entries = await this.#client.admin().describeAcls({}, { timeoutMs: REFRESH_MS });
      this.#authorizer = new Authorizer(this.#options, storedAcls(entries.map(aclCreation)));
    } catch (error) {
      if (!isBrokerError(error, 'SECURITY_DISABLED')) throw error;
      this.#authorizer = undefined;
    }
  }
}
