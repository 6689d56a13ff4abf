/**
 * Verifies signed tokens: signature, issuer, audience, expiry, and subject.
 *
 * The reason for a refusal is logged; the client only learns that the token is invalid.
 * Spec: RFC 7519 (JSON Web Token), RFC 9068, KIP-768.
 */
import type { World } from '@odradek/world';
import type * as jose from 'jose';
import type { JWTPayload, JWTVerifyGetKey, JWTVerifyOptions } from 'jose';
import type { CheckToken, TokenCheck } from '../mechanisms/oauthbearer.ts';
import { holdsAll, scopesOf } from './scopes.ts';

export interface TokenRules {
  /** The token must name one of these audiences; if there are none, it must not name any. */
  readonly audiences: readonly string[] | 'any';
  readonly issuer: string | undefined;
  readonly clockSkewSeconds: number;
  readonly subjectClaim: string;
  readonly scopeClaim: string;
  /** The token must have all of these scopes. */
  readonly requiredScopes: readonly string[];
}

const invalid: TokenCheck = { refusal: 'invalid_token' };

export function signedTokens(world: World, keyOf: JWTVerifyGetKey, rules: TokenRules): CheckToken {
  const { audiences, issuer, clockSkewSeconds } = rules;
  return async (token) => {
    const { errors, jwtVerify } = await import('jose');
    const options: JWTVerifyOptions = {
      ...(audiences === 'any' || audiences.length === 0 ? {} : { audience: [...audiences] }),
      ...(issuer === undefined ? {} : { issuer }),
      clockTolerance: clockSkewSeconds,
      currentDate: new Date(world.clock.nowMs()),
      requiredClaims: ['exp', 'iat'],
    };
    try {
      return checkClaims(await claimsOf({ errors, jwtVerify }, token, keyOf, options), rules);
    } catch (error) {
      if (!(error instanceof errors.JOSEError || error instanceof WrongAudience)) throw error;
      world.report.info('rejected an OAuth token', { reason: error.message });
      return invalid;
    }
  };
}

/** If a token names no key, each key for its algorithm is tried. */
async function claimsOf(
  { errors, jwtVerify }: Pick<typeof jose, 'errors' | 'jwtVerify'>,
  token: string,
  keyOf: JWTVerifyGetKey,
  options: JWTVerifyOptions,
): Promise<JWTPayload> {
  try {
    return (await jwtVerify(token, keyOf, options)).payload;
  } catch (error) {
    if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error;
    for await (const key of error) {
      try {
        return (await jwtVerify(token, key, options)).payload;
      } catch (refusal) {
        if (!(refusal instanceof errors.JWSSignatureVerificationFailed)) throw refusal;
      }
    }
    throw new errors.JWSSignatureVerificationFailed();
  }
}

/** The token has an audience that is not this node. */
class WrongAudience extends Error {
  constructor() {
    super('it names an audience, and sasl.oauthbearer.expected.audience names none');
    this.name = 'NotMeant';
  }
}

/** A recipient that is not in the token's audience must refuse it (RFC 7519 §4.1.3). */
function checkClaims(payload: JWTPayload, rules: TokenRules): TokenCheck {
  const mustHaveNone = rules.audiences !== 'any' && rules.audiences.length === 0;
  if (payload.aud !== undefined && mustHaveNone) throw new WrongAudience();
  const subject = payload[rules.subjectClaim];
  if (typeof subject !== 'string' || subject.trim() === '') return invalid;
  const { requiredScopes } = rules;
  if (!holdsAll(scopesOf(payload[rules.scopeClaim]), requiredScopes)) {
    return { refusal: 'insufficient_scope', scope: requiredScopes.join(' ') };
  }
  return { principalName: subject.trim(), expiresAtMs: (payload.exp ?? 0) * 1000 };
}
