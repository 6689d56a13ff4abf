/** What a Kerberos process and its parent send to each other. Each call gets one reply, in order. */
import type { KerberosProblem } from '../../kerberos.ts';
import type { Contexts } from './contexts.ts';

/** The argument that makes the script serve its parent. */
export const SERVE = 'kerberos';

export interface Call<Name extends keyof Contexts = keyof Contexts> {
  readonly name: Name;
  readonly args: Parameters<Contexts[Name]>;
}

export type Reply =
  | { readonly type: 'result'; readonly value: unknown }
  | { readonly type: 'failure'; readonly problem: KerberosProblem; readonly message: string };
