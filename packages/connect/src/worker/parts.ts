/** What a worker consists of, besides its jobs. */
import type { Client } from '@odradek/client';
import type { Report, TlsOptions } from '@odradek/world';
import type { Setup } from '../config/setup.ts';
import type { Membership } from '../group/membership.ts';
import type { Stores } from '../storage/stores.ts';
import type { Loggers } from './loggers.ts';

export interface WorkerParts extends Setup, Stores {
  /** `host:port`, as other workers reach it. */
  readonly workerId: string;
  readonly url: string;
  readonly tls: TlsOptions | undefined;
  readonly clusterId: string | null;
  readonly client: Client;
  readonly membership: Membership;
  readonly loggers: Loggers;
  readonly report: Report;
}
