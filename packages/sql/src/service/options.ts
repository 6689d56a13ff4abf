/** How the SQL service is set up. It is copied between processes, so it has no functions. */
import type { NodeClientOptions, TlsSettings } from '@odradek/client';
import type { Limits } from '../model/limits.ts';

export interface SqlOptions {
  /** The service's own identity, for its catalog and its worker. With `loginMechanisms`, no query gets its login. */
  readonly client: NodeClientOptions;
  /** How queries reach the cluster, if not as `client` does. The user's login replaces its `sasl`. */
  readonly userClient?: NodeClientOptions | undefined;
  /** The SASL mechanisms with which users log in. Without it, everybody is let in. */
  readonly loginMechanisms?: readonly string[] | undefined;
  /** The claim by which the brokers name the user of a token; `sub` by default. */
  readonly subjectClaim?: string | undefined;
  readonly registry?: { readonly url: string; readonly tls?: TlsSettings | undefined } | undefined;
  /** Each is `FIELD`, `TOPIC:FIELD` or `PREFIX*:FIELD`. */
  readonly maskedFields?: readonly string[] | undefined;
  /** Each query spills into a folder of its own below it. The system's temporary one by default. */
  readonly spillDirectory?: string | undefined;
  readonly limits: Limits;
  readonly views?: ViewSettings | undefined;
}

interface ViewSettings {
  /** `false` leaves the views to other services. */
  readonly hasWorker?: boolean | undefined;
  /** By default a temporary one, so that the state is restored at each start. */
  readonly stateDirectory?: string | undefined;
  /** Where other services reach this one for lookups. They use TLS if this one does. */
  readonly endpoint?:
    | { readonly host: string; readonly port: number; readonly hasTls: boolean }
    | undefined;
  /** The brokers' `super.users` and `allow.everyone.if.no.acl.found`, which their ACLs do not show. */
  readonly superUsers?: readonly string[] | undefined;
  readonly allowsWithoutAcl?: boolean | undefined;
  /** For the registry, in place of the login of `client`. */
  readonly registryToken?: string | undefined;
}

/** One statement that has ended, or a login that was refused. */
export interface AuditEvent {
  readonly user: string;
  readonly address: string;
  /** `undefined` for a login. */
  readonly statement: string | undefined;
  readonly topics: readonly string[];
  readonly outcome: 'done' | 'denied' | 'failed';
  readonly rowCount: number;
}
