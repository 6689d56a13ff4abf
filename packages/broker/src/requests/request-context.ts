/** The context of a request: its sender, listener and version. */
export interface RequestContext {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  /** The client's address without its port, as groups and logs show it. */
  readonly clientAddress: string;
  readonly listenerName: string;
  /** Such as `User:ann`; `User:ANONYMOUS` on a listener without authentication. */
  readonly principal: string;
  /** State that lasts as long as the connection. */
  readonly connection: ConnectionState;
  /** Set by a handler if the client is over a quota: how long it is throttled after the answer. */
  throttleMs: number;
  /** The time that the handler has worked, without waiting. */
  workMs(): number;
  /** Closes the connection instead of answering, or in `whenSent` after that; the reason goes to the log. */
  refuse(reason: string): void;
  /** Set if the request is audited. */
  readonly audited?: { readonly denials: Denial[] | undefined } | undefined;
  /** Set by a handler: called when the answer has been sent, or cannot be. */
  whenSent: (() => void) | undefined;
  /** Set by a handler that waits: called if the connection is closed meanwhile. */
  whenClosed: (() => void) | undefined;
}

/** A permission that the authorizer has refused. */
export interface Denial {
  readonly operation: string;
  readonly resourceType: string;
  readonly resourceName: string;
}

/** What a connection remembers between requests. */
export interface ConnectionState {
  readonly id: string;
  readonly clientPort: number;
  /** Whether answers may contain ranges of files. */
  readonly takesFiles?: boolean;
  /** The client has authenticated with a delegation token. */
  readonly isTokenAuthenticated?: boolean;
  /** The authorizer's cached decisions (`security/authorization.ts`). */
  decisions?: object | undefined;
  /** Another node has forwarded the request, and has authenticated its sender. */
  readonly isForwarded?: boolean;
  /** From ApiVersions (KIP-511); empty until then. */
  clientSoftwareName: string;
  clientSoftwareVersion: string;
  /** The client was let in only to be sent to the active site. */
  isForOtherSite?: boolean;
  /** Monotonic time of the last Metadata request, or of the opening. */
  metadataMs?: number;
  /** It has asked for a leader or a coordinator while this broker was cut off (`api/cut-off.ts`). */
  hasAskedCutOff?: boolean;
  /** The connection is closed: requests that wait give up. */
  readonly closed: boolean;
  /** Called when the connection is closed. Set by share sessions, which end then. */
  whenGone?: (() => void) | undefined;
  /** Called when a request has to wait for an earlier one. Set by the fetch of a follower. */
  whenQueued?: (() => void) | undefined;
}
