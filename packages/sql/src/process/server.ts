/** `@odradek/sql/server`: the service behind its port, for a process that runs nothing else. */

export type { Limits } from '../model/limits.ts';
export type { AuditEvent, SqlOptions } from '../service/options.ts';
export { SqlService } from '../service/service.ts';
export { SharedPort } from './shared-port.ts';
