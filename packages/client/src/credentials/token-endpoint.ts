/**
 * Requests a token from an issuer with client credentials. Temporary failures are retried; a refusal is
 * reported with its reason.
 *
 * Spec: RFC 6749 §2.3.1, §4.4 and §5, RFC 7617 (Basic), KIP-768.
 */
import { AnswerError, type Clock, exponentialMs, type FormToSend } from '@odradek/world';
import { authorizationOf } from '@odradek/world/text';
import { ClientError } from '../errors/errors.ts';

interface ClientCredentials {
  readonly id: string;
  readonly secret: string;
  readonly scope: string | undefined;
  /** Whether id and secret are form-encoded, which RFC 6749 demands but few issuers support. */
  readonly isEncoded: boolean;
}

interface Retries {
  /** The first delay, which doubles after each attempt. */
  readonly backoffMs: number;
  /** The time limit for all attempts. */
  readonly timeMsMax: number;
}

export interface IssuedToken {
  readonly token: string;
  /** 0 if the issuer does not specify it. */
  readonly lifeMs: number;
}

/** HTTP status codes that are not retried, as in Kafka. */
const final: ReadonlySet<number> = new Set([
  400, 401, 402, 403, 404, 405, 406, 407, 409, 410, 411, 412, 413, 414, 415, 501, 505,
]);
/** Error codes of the system that are retried. Untrusted certificates are not. */
const passing =
  /^(E?TIMEOUT|ETIMEDOUT|ECONN(REFUSED|RESET|ABORTED)|EPIPE|EAI_AGAIN|E(HOST|NET)UNREACH)$/;

export function tokenRequest({ id, secret, scope, isEncoded }: ClientCredentials): FormToSend {
  const encoded = (text: string): string => (isEncoded ? formEncoded(text) : text);
  const login = { username: encoded(id), password: encoded(secret) };
  return {
    fields: { grant_type: 'client_credentials', ...(scope === undefined ? {} : { scope }) },
    headers: { authorization: authorizationOf(login) },
  };
}

/** Rejects with the issuer's reason, if it gives one. */
export async function askForToken(
  clock: Clock,
  fetchAnswer: () => Promise<string>,
  address: string,
  { backoffMs, timeMsMax }: Retries,
): Promise<IssuedToken> {
  const endMs = clock.monotonicMs() + timeMsMax;
  for (let retry = 0; ; retry++) {
    try {
      return tokenIn(await fetchAnswer());
    } catch (error) {
      const leftMs = endMs - clock.monotonicMs();
      if (!mayPass(error) || leftMs <= 0) {
        const advice = "Check the issuer's address, and the client's id and secret.";
        throw new ClientError(explained(error, address), { advice, cause: error });
      }
      await clock.sleep(exponentialMs(retry, Math.max(1, backoffMs), leftMs));
    }
  }
}

/** Reads the token from an issuer's response. */
export function tokenIn(text: string): IssuedToken {
  const answer = objectIn(text);
  const token = answer?.['access_token'] ?? answer?.['id_token'];
  if (typeof token !== 'string' || token.trim() === '')
    throw new Error('the response has no access token');
  const lifeSeconds = Number(answer?.['expires_in'] ?? 0);
  return { token: token.trim(), lifeMs: Number.isFinite(lifeSeconds) ? lifeSeconds * 1000 : 0 };
}

function mayPass(error: unknown): boolean {
  if (error instanceof AnswerError) return !final.has(error.status);
  return error instanceof Error && 'code' in error && passing.test(String(error.code));
}

function explained(error: unknown, address: string): string {
  const reason = error instanceof Error ? error.message : String(error);
  const said = error instanceof AnswerError ? objectIn(error.text) : undefined;
  const reasons = [
    reason,
    // The second form is used by a widespread issuer.
    said?.['error'] ?? said?.['errorCode'],
    said?.['error_description'] ?? said?.['errorSummary'],
  ];
  const texts = reasons.filter((text) => typeof text === 'string' && text !== '');
  return `${address} gives no token: ${texts.join(': ')}`;
}

function objectIn(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? { ...value } : undefined;
  } catch {
    return undefined;
  }
}

function formEncoded(text: string): string {
  return new URLSearchParams({ '': text }).toString().slice(1);
}
