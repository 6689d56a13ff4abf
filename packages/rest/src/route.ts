/** A route as a value. The types of its request follow from its path, query and body. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type * as z from 'zod/mini';
import type { Caller } from './access.ts';
import type { Parameter } from './parameters.ts';

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

export type NamesIn<Path> = Path extends `${string}/:${infer Name}/${infer Rest}`
  ? Name | NamesIn<`/${Rest}`>
  : Path extends `${string}/:${infer Name}`
    ? Name
    : Path extends `${string}/*`
      ? '*'
      : never;

export interface RouteRequest<Names extends string = never, Query = unknown, Body = unknown> {
  readonly params: Readonly<Record<Names, string>>;
  readonly query: Query;
  readonly body: Body;
  readonly caller: Caller;
  /** The body as it was sent, or inflated. */
  readonly bytes: Buffer;
  readonly incoming: IncomingMessage;
  /** Emits `close` when the client is gone, so that long work can stop. */
  readonly outgoing: Pick<ServerResponse, 'once' | 'closed' | 'removeHeader'>;
}

export interface RouteDefinition<Service, Names extends string, Query, Body> {
  readonly summary: string;
  readonly query?: { readonly [Name in keyof Query]: Parameter<Query[Name]> };
  readonly body?: z.core.$ZodType<Body>;
  /**
   * With `bytes` or `stream`, `body` only describes the request. The route gets `bytes` unparsed, or reads
   * `incoming` itself.
   */
  readonly reads?: 'json' | 'bytes' | 'stream';
  /** For the OpenAPI document: the media types of the body, if not JSON's, and the response. */
  readonly bodyTypes?: readonly string[];
  readonly response?: z.core.$ZodType;
  readonly responseTypes?: readonly string[];
  /** Needs no login. */
  readonly isPublic?: boolean;
  /** Each request is written to the audit log with its outcome. Refusals always are. */
  readonly isAudited?: boolean;
  /** Returns a `Reply`, or a value that is sent as JSON. Throws `HttpError`. */
  handle(request: RouteRequest<Names, Query, Body>, service: Service): unknown;
}

export interface Route<Service>
  extends RouteDefinition<Service, string, Record<string, unknown>, unknown> {
  readonly method: Method;
  readonly path: string;
}

export type DefineRoute<Service> = <Line extends `${Method} /${string}`, Query, Body = undefined>(
  line: Line,
  definition: RouteDefinition<Service, NamesIn<Line>, Query, Body>,
) => Route<Service>;

/** Returns the function that defines the routes of one service. */
export function routeFor<Service>(): DefineRoute<Service> {
  return (line, definition) => {
    const [method, path] = line.split(' ');
    // The router validates each request, so that it has the types of the definition.
    return { ...definition, method, path } as Route<Service>;
  };
}
