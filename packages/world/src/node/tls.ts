/**
 * TLS of this machine, through OpenSSL as Node has it: what `../tls.ts` says, in Node's words.
 */
import * as tls from 'node:tls';
import { type Address, NetworkError } from '../network.ts';
import { tidyPem } from '../text/index.ts';
import type { ClientTls, ServerTls, TlsOptions, TlsSession } from '../tls.ts';

/** Half a handshake is not kept for longer. */
const HANDSHAKE_MS_MAX = 30_000;

export function serverOptions(options: ServerTls): tls.TlsOptions {
  return {
    ...contextOptions(options),
    requestCert: options.clientCertificate !== 'none',
    // Who shows none is let in by `requested`; who shows a bad one is not, and is refused later.
    rejectUnauthorized: options.clientCertificate === 'required',
    handshakeTimeout: HANDSHAKE_MS_MAX,
  };
}

export function clientOptions(options: ClientTls, address: Address): tls.ConnectionOptions {
  const { serverName, announcedName = serverName ?? address.host } = options;
  const isChecked = serverName !== undefined;
  // Gateways route by the name, whether or not the client checks it. SNI has no addresses.
  const isName = !/^[\d.]+$|:/.test(announcedName);
  return {
    ...contextOptions(options),
    host: address.host,
    port: address.port,
    ...(isName ? { servername: announcedName } : {}),
    ...(isChecked
      ? { checkServerIdentity: (_host, peer) => tls.checkServerIdentity(serverName, peer) }
      : { checkServerIdentity: () => undefined }),
    ...(options.acceptsAnyCertificate === true ? { rejectUnauthorized: false } : {}),
  };
}

export function contextOptions(options: TlsOptions): tls.SecureContextOptions {
  const { identity, trust, versions, ciphers } = options;
  return {
    ...(identity === undefined
      ? {}
      : {
          key: tidyPem(identity.key, 'PRIVATE KEY'),
          cert: tidyPem(identity.certificates, 'CERTIFICATE'),
        }),
    // As in Java, what is trusted may be any certificate, not only the authority behind all others.
    ...(trust === undefined
      ? {}
      : { ca: trust.map((text) => tidyPem(text, 'CERTIFICATE')), allowPartialTrustChain: true }),
    ...(versions === undefined
      ? {}
      : { minVersion: versions.lowest, maxVersion: versions.highest }),
    ...(ciphers === undefined ? {} : { ciphers: ciphers.join(':') }),
  };
}

export function sessionOf(socket: tls.TLSSocket): TlsSession {
  const peerCertificates: Uint8Array[] = [];
  let certificate = socket.getPeerX509Certificate();
  while (certificate !== undefined) {
    peerCertificates.push(certificate.raw);
    certificate = certificate.issuerCertificate;
  }
  return {
    version: socket.getProtocol() ?? '',
    cipher: socket.getCipher().standardName,
    peerCertificates,
  };
}

/** Keys that do not fit, a certificate that is none: all that OpenSSL says when it is asked. */
export function withKeys<Result>(address: Address, task: () => Result): Result {
  try {
    return task();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    const where = `${address.host}:${address.port}`;
    throw new NetworkError('EKEYS', `${where} cannot be secured: ${reason}`);
  }
}
