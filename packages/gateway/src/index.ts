/** `@odradek/gateway`: the service, for an `HttpListener` with `listenerOptions`. */
export { Gateway } from './gateway.ts';
export { listenerOptions } from './limits.ts';
export type { AuditEvent, GatewayOptions, GatewayParts } from './options.ts';
