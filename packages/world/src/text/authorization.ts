/** The value of HTTP's `Authorization` header. Spec: RFC 7617 (Basic), RFC 6750 (Bearer). */
import { Buffer } from 'node:buffer';

export type HttpLogin =
  { readonly username: string; readonly password: string } | { readonly token: string };

export function authorizationOf(login: HttpLogin): string {
  if ('token' in login) return `Bearer ${login.token}`;
  return `Basic ${Buffer.from(`${login.username}:${login.password}`).toString('base64')}`;
}
