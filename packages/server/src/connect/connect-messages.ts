/** What a node and the process of its Connect worker tell each other. */
import type { NodeClientOptions, OAuthToken } from '@odradek/client';
import type { Report, ReportFields, ServerTls, TlsOptions } from '@odradek/world';

/** Any local program can reach the worker's private port, but only the node knows this header's value. */
export const SECRET_HEADER = 'x-odradek-node';

export interface StartOrder {
  readonly type: 'start';
  readonly secret: string;
  readonly settingsFile: string | undefined;
  readonly protectedPaths: readonly string[];
  /** `undefined` without an authorizer. */
  readonly guardedTopics: readonly string[] | undefined;
  readonly properties: Readonly<Record<string, string>>;
  readonly client: NodeClientOptions;
  /** The node logs in with tokens, for which the worker has to ask. */
  readonly usesTokens: boolean;
  readonly tls: ServerTls | undefined;
}

export type ToWorker =
  | StartOrder
  | {
      readonly type: 'keys';
      readonly clientTls: TlsOptions | undefined;
      readonly tls: ServerTls | undefined;
    }
  | { readonly type: 'time'; readonly nowMs: number | undefined }
  | { readonly type: 'token'; readonly token: string | OAuthToken | Error };

export type ToNode =
  | { readonly type: 'ready'; readonly url: string }
  | { readonly type: 'failed'; readonly reason: string }
  | { readonly type: 'connectors'; readonly count: number }
  | { readonly type: 'token' }
  | {
      readonly type: 'log';
      readonly level: keyof Report;
      readonly message: string;
      readonly fields: ReportFields | undefined;
    };
