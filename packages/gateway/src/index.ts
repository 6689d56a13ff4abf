/** `@odradek/gateway`: the service, for an `HttpListener` with `listenerOptions`. */

export { listenerOptions } from './base/limits.ts';
export type { AuditEvent, GatewayOptions, GatewayParts, KeyLog } from './base/options.ts';
export { Gateway } from './gateway.ts';
