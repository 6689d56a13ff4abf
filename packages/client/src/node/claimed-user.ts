/**
 * Names the user of a login as a broker does. Nothing is verified here, so the result can only be
 * trusted once the cluster has accepted the login.
 *
 * Spec: RFC 7519 (JSON Web Token), KIP-255, KIP-768.
 */
import type { Login } from './log-in.ts';

export interface ClaimedUser {
  /** Such as `ann`. It is `undefined` for a token that is no JWT, or that lacks the subject claim. */
  readonly name: string | undefined;
  /** Such as `User:ann`. */
  readonly principal: string | undefined;
  readonly expiresAtMs: number | undefined;
  /** The same for all tokens of one holder, while several holders can have one name. Passwords have none. */
  readonly holder: string | undefined;
}

const nobody: ClaimedUser = {
  name: undefined,
  principal: undefined,
  expiresAtMs: undefined,
  holder: undefined,
};

/** `subjectClaim` is the claim by which the brokers name the user of a token. */
export function claimedUser(login: Login, subjectClaim = 'sub'): ClaimedUser {
  if (!('token' in login)) return named(login.username);
  const [, payload = '', signature] = login.token.split('.');
  const { iss, sub, exp, [subjectClaim]: subject } = claimsIn(payload);
  const expiresAtMs = typeof exp === 'number' ? exp * 1000 : undefined;
  if (typeof subject !== 'string' || subject.trim() === '') return { ...nobody, expiresAtMs };
  // Brokers trim the subject of a signed token, but not that of an unsecured one.
  const name = signature === '' ? subject : subject.trim();
  return { ...named(name), expiresAtMs, holder: JSON.stringify([iss, sub, name]) };
}

function named(name: string): ClaimedUser {
  return { ...nobody, name, principal: `User:${name}` };
}

function claimsIn(payload: string): Readonly<Record<string, unknown>> {
  try {
    const claims: unknown = JSON.parse(Buffer.from(payload, 'base64url').toString());
    return typeof claims === 'object' ? { ...claims } : {};
  } catch {
    return {};
  }
}
