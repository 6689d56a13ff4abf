/**
 * How a stream is secured, in the words of TLS: who one is, whom one trusts, and which versions and
 * ciphers are good enough. Everything is PEM; where it was read from is not known here.
 *
 * Data only. Spec: RFC 8446 (TLS 1.3), RFC 5246 (TLS 1.2).
 */
export type TlsVersion = 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3';

export interface TlsIdentity {
  /** A private key, not encrypted. */
  readonly key: string;
  /** Its certificate, then those that lead to a trusted one. */
  readonly certificates: string;
}

export interface TlsOptions {
  readonly identity?: TlsIdentity | undefined;
  /** Authorities; `undefined` takes those that the machine trusts. */
  readonly trust?: readonly string[] | undefined;
  readonly versions?: { readonly lowest: TlsVersion; readonly highest: TlsVersion } | undefined;
  /** By OpenSSL's names; `undefined` takes the platform's. */
  readonly ciphers?: readonly string[] | undefined;
}

export interface ServerTls extends TlsOptions {
  /** A certificate that is shown must be trusted, whether it was required or only asked for. */
  readonly clientCertificate: 'none' | 'requested' | 'required';
}

export interface ClientTls extends TlsOptions {
  /** The name that the server's certificate must have; `undefined` lets it have any. */
  readonly serverName?: string | undefined;
  /** The name that is sent as SNI; by default `serverName`, or else the host. */
  readonly announcedName?: string | undefined;
  /** Whatever the server shows is good enough. */
  readonly acceptsAnyCertificate?: boolean | undefined;
}

/** What a handshake came to. */
export interface TlsSession {
  readonly version: string;
  readonly cipher: string;
  /** The other side's certificates, its own first; empty when it has shown none. */
  readonly peerCertificates: readonly Uint8Array[];
}
