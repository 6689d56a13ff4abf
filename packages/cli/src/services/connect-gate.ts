/** The node's side of the Connect port: it checks login and permission, and passes requests to the worker. */
import { permissionFor, publicRoutes } from '@odradek/connect/remote';
import { type HttpService, Router, routeFor } from '@odradek/rest';
import * as z from 'zod/mini';
import { ConnectChild } from './connect-child.ts';
import type { ServicePlace } from './service.ts';

const route = routeFor<ConnectChild>();
const passed = { summary: 'Passed to the worker', body: z.unknown() };

const routes = [
  ...publicRoutes.map((line) =>
    route(line, { ...passed, isPublic: true, handle: (request, child) => child.ask(request) }),
  ),
  ...(['GET', 'POST', 'PUT', 'PATCH', 'DELETE'] as const).map((method) =>
    route(`${method} /*`, {
      ...passed,
      isAudited: method !== 'GET',
      handle: (request, child) => {
        request.caller.demand(permissionFor(request.incoming));
        return child.ask(request);
      },
    }),
  ),
];

export function openGate(place: ServicePlace, marker: string): HttpService {
  const { host } = place;
  if (
    host.listener.protocol === 'PLAINTEXT' &&
    !/\/\/(localhost|127\.[\d.]+|\[::1\]):/.test(host.settings.get('connect.listener'))
  ) {
    host.report.warn(
      "connect.listener has no login: whoever reaches it can read and write this machine's files",
    );
  }
  const child = new ConnectChild(place, marker);
  const { handle } = new Router({ routes, service: child, report: host.report, access: host });
  return { handle, stop: () => child.stop() };
}
