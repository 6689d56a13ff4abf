/**
 * The client's TLS and SASL options. The command line converts Kafka's configs to these
 * (`security.protocol`, `sasl.jaas.config`).
 */
import type { KerberosLogin, TlsIdentity, TlsVersion } from '@odradek/world';

/** TLS options. Certificates and keys are in PEM format. */
export interface TlsSettings {
  /** Trusted certificate authorities; those of the machine by default. */
  readonly trust?: readonly string[] | undefined;
  /** The client's certificate and key, for mutual TLS. */
  readonly identity?: TlsIdentity | undefined;
  /** Whether to check that the server's certificate matches its host name; true by default. */
  readonly checkServerName?: boolean | undefined;
  /**
   * The expected name in the certificate, if it differs from the host; also sent as SNI. For
   * connections through a proxy.
   */
  readonly serverName?: string | undefined;
  /** Disables certificate checks. Insecure: anyone can intercept the connection. */
  readonly acceptsAnyCertificate?: boolean | undefined;
  readonly versions?: { readonly lowest: TlsVersion; readonly highest: TlsVersion } | undefined;
  /** OpenSSL cipher names. */
  readonly ciphers?: readonly string[] | undefined;
}

export interface OAuthToken {
  readonly value: string;
  /** SASL extensions (KIP-342). */
  readonly extensions?: Readonly<Record<string, string>>;
}

/** The SASL mechanism and credentials. */
export type SaslSettings =
  | { readonly mechanism: 'PLAIN'; readonly username: string; readonly password: string }
  | {
      readonly mechanism: 'SCRAM-SHA-256' | 'SCRAM-SHA-512';
      readonly username: string;
      readonly password: string;
      /** The username is a delegation token's id, and the password its HMAC (KIP-48). */
      readonly isToken?: boolean;
    }
  | {
      readonly mechanism: 'OAUTHBEARER';
      /**
       * Called for each connection, and before a session expires. The function may cache the token.
       */
      readonly token: () => Promise<string | OAuthToken> | string | OAuthToken;
    }
  | (KerberosLogin & {
      readonly mechanism: 'GSSAPI';
      /** The first part of the brokers' principals, usually `kafka`. */
      readonly serviceName: string;
    })
  | {
      readonly mechanism: 'AWS_MSK_IAM';
      /** Signs the login for a broker. `clientSecurity` makes this function from Kafka's properties. */
      readonly message: (host: string) => Promise<string>;
    };
