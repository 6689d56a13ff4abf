/**
 * Authentication on a listener with TLS but without SASL: the principal is derived from the client's
 * certificate by the configured rules, or is anonymous without a certificate.
 *
 * Spec: KIP-371 (rules), `ssl.client.auth`.
 */
import { type NetworkError, subjectOf } from '@odradek/world';
import type { Answer } from '../net/answer.ts';
import { ANONYMOUS, type ClientConnection } from '../net/connection.ts';
import { type FrameLimits, REQUEST_BYTES_MIN } from '../net/framing.ts';
import type { Gate } from '../net/gate.ts';
import { handshakeFailure } from './handshake-failure.ts';
import type { PrincipalMapping } from './principal-mapping.ts';

interface CertificateGateOptions {
  readonly mapping: PrincipalMapping;
  readonly frameBytesMax: number;
  readonly onKnown: (connection: ClientConnection, reason: string | undefined) => void;
}

export class CertificateGate implements Gate {
  /** Always open, because the expensive part was the handshake, not reading the certificate. */
  readonly isOpen = true;
  readonly limits: FrameLimits;
  readonly #connection: ClientConnection;
  readonly #options: CertificateGateOptions;
  #isKnown = false;

  constructor(connection: ClientConnection, options: CertificateGateOptions) {
    this.#connection = connection;
    this.#options = options;
    this.limits = { bytesMin: REQUEST_BYTES_MIN, bytesMax: options.frameBytesMax };
  }

  /** Called for the first frame, after the handshake, when the certificate is available. */
  takes(): boolean {
    if (this.#isKnown) return false;
    const [certificate] = this.#connection.tls?.peerCertificates ?? [];
    const principal = principalOf(certificate, this.#options.mapping);
    if (principal === undefined) return true;
    this.#connection.principal = principal;
    this.#isKnown = true;
    this.#options.onKnown(this.#connection, undefined);
    return false;
  }

  process(_frame: Buffer, answer: Answer): void {
    const reason = 'no rule of ssl.principal.mapping.rules matches the name in the certificate';
    this.#options.onKnown(this.#connection, reason);
    answer.refuse(reason);
  }

  close(error: NetworkError | undefined): void {
    const reason = handshakeFailure(this.#connection, error);
    if (reason !== undefined) this.#options.onKnown(this.#connection, reason);
  }
}

/** `undefined` if no rule of the mapping matches. */
export function principalOf(
  certificate: Uint8Array | undefined,
  mapping: PrincipalMapping,
): string | undefined {
  if (certificate === undefined) return ANONYMOUS;
  const distinguishedName = subjectOf(certificate);
  if (distinguishedName === undefined) return undefined;
  const name = mapping.nameOf(distinguishedName);
  return name === undefined ? undefined : `User:${name}`;
}
