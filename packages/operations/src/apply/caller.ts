/** Who runs the command, as far as its settings tell: no API returns the own principal. */
import type { ClientOptions } from '@odradek/client/any-world';

/** The name without `User:`. Unknown for a token or a certificate, which the brokers map to a name. */
export function callerOf({ sasl, tls }: ClientOptions): string | undefined {
  if (sasl === undefined) return tls === undefined ? 'ANONYMOUS' : undefined;
  const isToken = 'isToken' in sasl && sasl.isToken === true;
  return 'username' in sasl && !isToken ? sasl.username : undefined;
}
