/** `@odradek/rest`: routes, validation and access control for the services that speak HTTP. */
export type {
  AccessControl,
  AuditedRequest,
  Caller,
  Credentials,
  Identity,
  Login,
  Permission,
  Sender,
} from './access.ts';
export { isGzipped, notGzip } from './content-encoding.ts';
export { eventStreamHeaders, eventText, retryText } from './event-streams.ts';
export { type ForwardOptions, forward, isForwarded } from './forward.ts';
export { HttpError } from './http-error.ts';
export { HttpServer } from './http-server.ts';
export { HttpListener, type HttpListenerOptions, type HttpService } from './listener.ts';
export { addressOf, parseLogin } from './logins.ts';
export { openApi } from './open-api.ts';
export { flag, integer, type Parameter, parameter, text, texts } from './parameters.ts';
export { Reply } from './reply.ts';
export {
  type DefineRoute,
  type Method,
  type NamesIn,
  type Route,
  type RouteDefinition,
  type RouteRequest,
  routeFor,
} from './route.ts';
export { Router, type RouterOptions, validated } from './router.ts';
