/** How a console is set up. */
import type { NodeClientOptions, TlsSettings } from '@odradek/client';
import type { History } from '../history/history.ts';

export interface ConsoleOptions {
  /** With `loginMechanisms`, each user's own credentials replace its `sasl`. */
  readonly client: NodeClientOptions;
  /** The SASL mechanisms with which users sign in. Without it, everybody is let in. */
  readonly loginMechanisms?: readonly string[] | undefined;
  /** The claim by which the brokers name the user of a token; `sub` by default. */
  readonly subjectClaim?: string | undefined;
  readonly oidc?: OidcOptions | undefined;
  readonly isReadOnly?: boolean | undefined;
  /** Each is `FIELD`, `TOPIC:FIELD` or `PREFIX*:FIELD`. */
  readonly maskedFields?: readonly string[] | undefined;
  /** Such as `/kafka`, behind a proxy that does not remove it. */
  readonly pathPrefix?: string | undefined;
  readonly registry?: ServiceAddress | undefined;
  readonly connect?: ServiceAddress | undefined;
  readonly sql?: ServiceAddress | undefined;
  /** The latest log lines of the node that serves the console. */
  readonly logLines?: (() => Promise<readonly string[]>) | undefined;
  /** Lets pages do without a node's Connect worker, which any request would start. */
  readonly hasConnectors?: (() => Promise<boolean>) | undefined;
  /** The same for its SQL service. */
  readonly hasViews?: (() => Promise<boolean>) | undefined;
  /** Kept up to date by a node. Without it, the console measures by itself. */
  readonly history?: History | undefined;
}

export interface ServiceAddress {
  readonly url: string;
  readonly tls?: TlsSettings | undefined;
}

export interface OidcOptions {
  readonly issuerUrl: string;
  readonly clientId: string;
  readonly clientSecret: string | undefined;
  readonly scope: string;
}
