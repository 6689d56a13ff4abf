/**
 * The audience and issuer that a listener requires of signed tokens.
 *
 * Kafka 4.4 does not start unless each is either expected or allowed to be unverified. Earlier releases
 * of Odradek did, so a listener that says neither keeps their rule, with a warning.
 */
import type { Report } from '@odradek/world';
import { ConfigError } from '../../config/config-error.ts';
import type { ListenerSettings } from '../listener-settings.ts';
import type { TokenRules } from './signed-tokens.ts';

const unlessSet = {
  audience: 'only OAuth tokens without an audience are accepted',
  issuer: 'OAuth tokens are accepted from any issuer',
} as const;

/** Throws `ConfigError`. */
export function expectedClaims(
  settings: ListenerSettings,
  report: Report,
): Pick<TokenRules, 'audiences' | 'issuer'> {
  const audiences = settings.get('sasl.oauthbearer.expected.audience');
  const issuer = settings.get('sasl.oauthbearer.expected.issuer') ?? undefined;
  if (issuer === undefined) checkUnverified('issuer', settings, report);
  if (audiences.length > 0) return { audiences, issuer };
  checkUnverified('audience', settings, report);
  const allowsAny = settings.get('sasl.oauthbearer.allow.unverified.audience');
  return { audiences: allowsAny ? 'any' : [], issuer };
}

function checkUnverified(
  claim: keyof typeof unlessSet,
  settings: ListenerSettings,
  report: Report,
): void {
  const name = `sasl.oauthbearer.allow.unverified.${claim}` as const;
  if (settings.get(name)) return;
  const { listener } = settings;
  const advice = `set sasl.oauthbearer.expected.${claim}, or ${name}=true`;
  if (settings.text(name) !== undefined)
    throw new ConfigError(`Listener ${listener} cannot verify the ${claim} of tokens: ${advice}`);
  report.warn(`${unlessSet[claim]}, and Apache Kafka 4.4 would not start: ${advice}`, { listener });
}
