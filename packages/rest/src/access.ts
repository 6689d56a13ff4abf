/** Who sends a request, and what the cluster's access control lists allow that principal to do. */
import { HttpError } from './http-error.ts';

export type Login =
  | { readonly type: 'password'; readonly username: string; readonly password: string }
  | { readonly type: 'token'; readonly token: string };

export interface Credentials {
  readonly clientAddress: string;
  readonly login: Login | undefined;
  /** The client's TLS certificate, if it sent one that is trusted. */
  readonly certificate: Uint8Array | undefined;
}

export interface Identity {
  /** Such as `User:ann`. */
  readonly principal: string;
  readonly expiresAtMs?: number | undefined;
}

export interface Sender {
  readonly principal: string;
  readonly clientAddress: string;
}

export interface Permission {
  readonly operation:
    | 'Read'
    | 'Write'
    | 'Create'
    | 'Delete'
    | 'Alter'
    | 'Describe'
    | 'DescribeConfigs'
    | 'AlterConfigs';
  readonly resourceType: 'Topic' | 'Group' | 'Cluster' | 'TransactionalId';
  readonly resourceName: string;
}

export interface AuditedRequest {
  readonly sender: Sender;
  /** The route, such as `DELETE /subjects/:subject`. */
  readonly api: string;
  readonly url: string;
  /** The one that was refused, or else the first one that the request needed. */
  readonly permission: Permission | undefined;
  readonly status: number;
}

/** What a service needs from the cluster's security. */
export interface AccessControl {
  /** Resolves with `undefined` if the credentials are missing or wrong. */
  authenticate(credentials: Credentials): Promise<Identity | undefined>;
  allows(sender: Sender, permission: Permission): boolean;
  audit(request: AuditedRequest): void;
}

const ANONYMOUS = 'User:ANONYMOUS';

/** The sender of one request. */
export class Caller implements Sender {
  readonly principal: string;
  readonly clientAddress: string;
  /** What `authenticate` has returned; undefined if it was not asked. */
  readonly identity: Identity | undefined;
  readonly #access: AccessControl | undefined;
  #demanded: Permission | undefined;

  constructor(
    access: AccessControl | undefined,
    identity: Identity | undefined,
    clientAddress: string,
  ) {
    this.#access = access;
    this.identity = identity;
    this.principal = identity?.principal ?? ANONYMOUS;
    this.clientAddress = clientAddress;
  }

  /** For the audit log. */
  get demanded(): Permission | undefined {
    return this.#demanded;
  }

  may(permission: Permission): boolean {
    return this.#access?.allows(this, permission) ?? true;
  }

  /** Throws 403 unless the caller has the permission. `what` hides the name of the resource. */
  demand(permission: Permission, what?: string): void {
    this.#demanded ??= permission;
    if (this.may(permission)) return;
    this.#demanded = permission;
    const { operation, resourceType, resourceName } = permission;
    const resource = what ?? `${resourceType} '${resourceName}'`;
    throw new HttpError(
      40301,
      `${this.principal} lacks the permission ${operation} on ${resource}. ` +
        'An administrator can grant it with odradek acls add.',
    );
  }
}
