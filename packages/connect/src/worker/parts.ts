/** What a worker consists of, besides its jobs. */
import type { Client } from '@odradek/client';
import type { Tenure } from '@odradek/client/compacted-topic';
import type { Report, TlsOptions } from '@odradek/world';
import type { Setup } from '../config/setup.ts';
import type { Membership } from '../group/membership.ts';
import type { askWorker } from '../group/requests.ts';
import type { Stores } from '../storage/stores.ts';
import type { Loggers } from './loggers.ts';

/** The parts that need no cluster. */
export interface GivenParts extends Setup {
  /** `host:port`, as other workers reach it. */
  readonly workerId: string;
  readonly url: string;
  readonly tls: TlsOptions | undefined;
  readonly askWorker: typeof askWorker;
  readonly loggers: Loggers;
  readonly report: Report;
  readonly onPermanentFailure?: ((connector: string, error: unknown) => void) | undefined;
}

export interface WorkerParts extends GivenParts, Stores {
  readonly tenure: Tenure;
  readonly clusterId: string | null;
  readonly client: Client;
  readonly membership: Membership;
}
