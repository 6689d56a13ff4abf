/** How a gateway is set up. */
import type { NodeClientOptions, TlsSettings } from '@odradek/client';
import type { Report } from '@odradek/world';

/** It is copied to a child process, so it cannot contain functions there. */
export interface GatewayOptions {
  /** With `loginMechanisms`, each caller's own credentials replace its `sasl`. */
  readonly client: NodeClientOptions;
  /** The SASL mechanisms with which callers log in. Without it, everybody is let in. */
  readonly loginMechanisms?: readonly string[] | undefined;
  /** The claim by which the brokers name the user of a token; `sub` by default. */
  readonly subjectClaim?: string | undefined;
  /** Without `auth`, the registry gets each caller's login. */
  readonly registry?: (ServiceAddress & { readonly auth?: Password | undefined }) | undefined;
  readonly sql?: ServiceAddress | undefined;
  /** The sites whose pages may call the gateway, or `*`. */
  readonly origins?: readonly string[] | undefined;
  /** For requests to other gateways. */
  readonly peerTls?: TlsSettings | undefined;
}

interface ServiceAddress {
  readonly url: string;
  readonly tls?: TlsSettings | undefined;
}

interface Password {
  readonly username: string;
  readonly password: string;
}

/** What a gateway needs from where it runs. */
export interface GatewayParts {
  readonly report: Report;
  /** The URLs of all gateways of the cluster. Each gateway must get the same list. */
  peers(): Promise<readonly string[]>;
  /** Tickets are encrypted with it, so it is the same for all gateways. */
  secret(): Promise<string>;
  audit(event: AuditEvent): void;
  /** Without it, the gateway reaches the topic of idempotency keys with the login in `client`. */
  readonly keyLog?: KeyLog | undefined;
}

/** The lines through which all gateways of a cluster agree on idempotency keys. */
export interface KeyLog {
  append(line: string): Promise<void>;
  read(from: KeyPosition): Promise<KeyPage>;
  close(): Promise<void>;
}

export interface KeyPosition {
  /** Changes when offsets lose their meaning, as when the topic is recreated. */
  readonly source: string;
  readonly offset: number;
}

export interface KeyPage {
  /** What was read before no longer counts, and this page is the first. */
  readonly isRestart: boolean;
  readonly lines: readonly (readonly [offset: number, line: string])[];
  readonly next: KeyPosition;
  /** It reaches the end that the log had when it was asked for. */
  readonly isLast: boolean;
  readonly times: KeyTimes;
}

export interface KeyTimes {
  /** How long a key holds. */
  readonly keyMs: number;
  /** How long the brokers remember a producer. */
  readonly producerMs: number;
}

/** Requests of one caller that were alike, or a login that was refused. */
export interface AuditEvent {
  readonly principal: string;
  readonly clientAddress: string;
  /** The route, such as `POST /topics/:topic`. None for a login. */
  readonly api: string | undefined;
  readonly url: string | undefined;
  readonly status: number;
  readonly count: number;
}
