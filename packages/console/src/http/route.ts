/** What the console's routes have in common. */
import { BrokerError, ClientError } from '@odradek/client';
import { HttpError, routeFor } from '@odradek/rest';
import type { Readers } from '../messages/readers.ts';
import type { Mover } from '../moves/mover.ts';
import type { Oidc } from '../sessions/oidc.ts';
import type { ConsoleOptions } from '../sessions/options.ts';
import type { Sessions } from '../sessions/sessions.ts';

export interface Parts {
  readonly options: ConsoleOptions;
  readonly sessions: Sessions;
  readonly mover: Mover;
  readonly readers: Readers;
  readonly oidc: Oidc | undefined;
}

export const route = routeFor<Parts>();

/** Turns the errors of the client into answers. */
export function explained(error: unknown): unknown {
  if (!(error instanceof ClientError)) return error;
  if (error instanceof BrokerError) return new HttpError(422, error.message);
  return new HttpError(error.isRetriable ? 503 : 422, `${error.message}\n${error.advice}`.trim());
}

export function throwExplained(error: unknown): never {
  throw explained(error);
}
