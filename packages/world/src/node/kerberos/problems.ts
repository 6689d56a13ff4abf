/** What the status codes of the Kerberos library mean for a user. Spec: RFC 4120 §7.5.9, MIT's `krb5.h`. */
import { KerberosError, type KerberosProblem } from '../../kerberos.ts';

/** MIT adds the protocol's error numbers to this, and continues with its own from 128 on. */
const FIRST_CODE = -1_765_328_384;

type Meaning = readonly [problem: KerberosProblem, advice: string];

const meanings = {
  clock: [
    'clock',
    'The clocks of the client, the broker and the KDC differ too much: synchronize them.',
  ],
  kdc: ['unavailable', 'Check that the KDC runs, and that krb5.conf has its address.'],
  realm: ['configuration', 'Check the realm, default_realm and the KDCs in krb5.conf.'],
  client: ['principal', 'Check the principal of the login, and that it is not locked.'],
  service: [
    'principal',
    "Check sasl.kerberos.service.name, and that the broker's address is the host name in its principal.",
  ],
  keytab: ['keytab', "Check that the keytab has the principal's current key: klist -kt shows it."],
  ticket: ['ticket', 'Get a new ticket with kinit, or use a keytab.'],
  token: ['token', 'The other side has sent no valid Kerberos token.'],
} as const satisfies Record<string, Meaning>;

type Cause = keyof typeof meanings;

const numbers: readonly (readonly [Cause, readonly number[]])[] = [
  // AP_ERR_TKT_NYV, AP_ERR_SKEW, KDCREP_SKEW
  ['clock', [33, 37, 148]],
  // SVC_UNAVAILABLE, KDC_UNREACH, REALM_CANT_RESOLVE
  ['kdc', [29, 156, 220]],
  // REALM_UNKNOWN, CONFIG_NODEFREALM
  ['realm', [154, 224]],
  // NAME_EXP, C_PRINCIPAL_UNKNOWN, CLIENT_REVOKED
  ['client', [1, 6, 18]],
  // S_PRINCIPAL_UNKNOWN
  ['service', [7]],
  // PREAUTH_FAILED, BAD_INTEGRITY, NOT_US, BADKEYVER, NOKEY, WRONG_PRINC, KT_NOTFOUND, PREAUTH_FAILED
  ['keytab', [24, 31, 35, 44, 45, 144, 181, 210]],
  // AP_ERR_TKT_EXPIRED
  ['ticket', [32]],
];

/** What a call was to do, and the likely cause if its status does not tell. */
export interface Attempt {
  readonly what: string;
  readonly otherwise: Cause;
}

export function failureOf({ what, otherwise }: Attempt, code: number, text: string): KerberosError {
  const cause = numbers.find(([, known]) => known.includes(code - FIRST_CODE))?.[0] ?? otherwise;
  const [problem, advice] = meanings[cause];
  return new KerberosError(problem, `${what}: ${text}. ${advice}`);
}
