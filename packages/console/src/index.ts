/** `@odradek/console`: a web console for any Kafka cluster. */
export { ConsoleService } from './http/console-service.ts';
export type { ConsoleOptions, OidcOptions, ServiceAddress } from './sessions/options.ts';
