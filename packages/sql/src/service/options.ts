/** How the SQL service is set up. It is copied between processes, so it has no functions. */
import type { NodeClientOptions, TlsSettings } from '@odradek/client';
import type { Limits } from '../model/limits.ts';

export interface SqlOptions {
  /** The service's own identity, for its catalog. With `loginMechanisms`, no query gets its login. */
  readonly client: NodeClientOptions;
  /** How queries reach the cluster, if not as `client` does. The user's login replaces its `sasl`. */
  readonly userClient?: NodeClientOptions | undefined;
  /** The SASL mechanisms with which users log in. Without it, everybody is let in. */
  readonly loginMechanisms?: readonly string[] | undefined;
  readonly registry?: { readonly url: string; readonly tls?: TlsSettings | undefined } | undefined;
  /** Each is `FIELD`, `TOPIC:FIELD` or `PREFIX*:FIELD`. */
  readonly maskedFields?: readonly string[] | undefined;
  /** Each query spills into a folder of its own below it. The system's temporary one by default. */
  readonly spillDirectory?: string | undefined;
  readonly limits: Limits;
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
