/**
 * An issuer of OAuth tokens: oidc-provider on this machine, with one client, and signed tokens for
 * the audience `kafka`.
 */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface Issuer extends AsyncDisposable {
  readonly url: string;
  readonly keysUrl: string;
  readonly tokenUrl: string;
  /** Returns a new token, requested with the client's secret. */
  token(): Promise<string>;
}

export const client = { id: 'shop', secret: 'shop-secret' } as const;
const AUDIENCE = 'kafka';

/** With a `redirectUrl`, browsers can sign in too. Each is accepted without a password. */
export async function startIssuer({ redirectUrl }: { redirectUrl?: string } = {}): Promise<Issuer> {
  const server = createServer();
  await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', listening));
  const address = server.address() as AddressInfo;
  const url = `http://127.0.0.1:${address.port}`;
  const resource = `${url}/kafka`;
  // Loaded only here, because it prints a warning about the version of Node.
  const { Provider } = await import('oidc-provider');
  const provider = new Provider(url, {
    clients: [
      {
        client_id: client.id,
        client_secret: client.secret,
        grant_types: ['client_credentials'],
        redirect_uris: [],
        response_types: [],
        ...(redirectUrl && {
          grant_types: ['authorization_code'],
          redirect_uris: [redirectUrl],
          response_types: ['code'],
        }),
      },
    ],
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: {
        enabled: true,
        defaultResource: () => resource,
        useGrantedResource: () => true,
        getResourceServerInfo: () => ({
          audience: AUDIENCE,
          scope: 'produce consume',
          accessTokenFormat: 'jwt',
          accessTokenTTL: 600,
          jwt: { sign: { alg: 'RS256' } },
        }),
      },
    },
    extraTokenClaims: () => ({ sub: client.id }),
  });
  const answer = provider.callback();
  server.on('request', (request, response) => {
    if (!request.url?.startsWith('/interaction/')) return answer(request, response);
    const login = { accountId: 'visitor' };
    const grant = new provider.Grant({ ...login, clientId: client.id });
    grant.addOIDCScope('openid');
    grant.addResourceScope(resource, 'consume');
    void grant
      .save()
      .then((grantId) =>
        provider.interactionFinished(request, response, { login, consent: { grantId } }),
      );
  });
  const tokenUrl = `${url}/token`;
  return {
    url,
    keysUrl: `${url}/jwks`,
    tokenUrl,
    token: () => fetchToken(tokenUrl),
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((closed) => server.close(closed));
    },
  };
}

async function fetchToken(tokenUrl: string): Promise<string> {
  const basic = Buffer.from(`${client.id}:${client.secret}`).toString('base64');
  const response = await fetch(tokenUrl, {
    method: 'POST',
    headers: { authorization: `Basic ${basic}` },
    body: new URLSearchParams({ grant_type: 'client_credentials', scope: 'produce' }),
  });
  const answer: unknown = await response.json();
  const token =
    typeof answer === 'object' && answer !== null ? Reflect.get(answer, 'access_token') : undefined;
  if (typeof token !== 'string') throw new Error(`no token: ${JSON.stringify(answer)}`);
  return token;
}
