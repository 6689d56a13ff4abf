/** The common form of the v3 API's resources, and its routes below a cluster. */
import {
  HttpError,
  type Method,
  type NamesIn,
  type RouteDefinition,
  type RouteRequest,
} from '@odradek/rest';
import * as z from 'zod/mini';
import { type Context, type GatewayRoute, originOf, route } from '../routing/route.ts';

type Step = readonly [collection: string, id: string | number];

const nouns: Readonly<Record<string, string>> = {
  clusters: 'kafka',
  'consumer-groups': 'consumer-group',
};

const resource = z.looseObject({ kind: z.string(), metadata: z.looseObject({ self: z.string() }) });

/** Where a resource is. */
export class Place {
  readonly clusterId: string;
  readonly #url: string;
  readonly #name: string;

  private constructor(clusterId: string, url: string, name: string) {
    this.clusterId = clusterId;
    this.#url = url;
    this.#name = name;
  }

  static root(request: Pick<RouteRequest, 'incoming'>, clusterId: string): Place {
    return new Place(clusterId, `${originOf(request)}/v3`, 'crn://');
  }

  in(...[collection, id]: Step): Place {
    const noun = nouns[collection] ?? collection.replace(/s$/, '');
    const step = encodeURIComponent(id);
    const url = `${this.#url}/${collection}/${step}`;
    return new Place(this.clusterId, url, `${this.#name}/${noun}=${step}`);
  }

  /** A link to this place, or to something below it. */
  related(path?: string): { readonly related: string } {
    return { related: path === undefined ? this.#url : `${this.#url}/${path}` };
  }

  resource<Fields extends object>(kind: string, fields: Fields) {
    const metadata = { self: this.#url, resource_name: this.#name };
    return { kind: `Kafka${kind}`, metadata, cluster_id: this.clusterId, ...fields };
  }

  list(kind: string, path: string, data: readonly object[]) {
    const metadata = { self: this.related(path).related, next: null };
    return { kind: `Kafka${kind}List`, metadata, data };
  }
}

export interface ClusterContext extends Context {
  readonly cluster: Place;
}

/** `line` has the path below `/v3/clusters/:cluster`. */
export function clusterRoute<Line extends `${Method} /${string}`, Query, Body = undefined>(
  line: Line,
  definition: RouteDefinition<ClusterContext, NamesIn<Line>, Query, Body>,
): GatewayRoute {
  const whole = line.replace(' /', ' /v3/clusters/:cluster/').replace(/\/$/, '');
  return route(whole as Line, {
    ...(line.startsWith('GET') && { response: resource }),
    ...definition,
    async handle(request, context) {
      const id = await context.session.clusterId();
      const { cluster: given }: Record<string, string> = request.params;
      if (given !== id) throw new HttpError(404, `This is the cluster ${id}, not ${given}.`);
      const cluster = Place.root(request, id).in('clusters', id);
      return definition.handle(request, { ...context, cluster });
    },
  });
}

export function found<Item>(item: Item | undefined, message: string): Item {
  if (item === undefined) throw new HttpError(404, message);
  return item;
}

/** As Java names the constants of an enum. */
export function constantOf(name: string): string {
  return name
    .replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_')
    .replaceAll(/[ -]/g, '_')
    .toUpperCase();
}
