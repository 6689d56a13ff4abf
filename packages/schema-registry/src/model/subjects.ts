/**
 * Names of subjects. A context is a registry within the registry, with ids of its own:
 * `:.staging:orders-value` is the subject `orders-value` in the context `.staging`, and
 * `:.staging:` names the context itself. Subjects of the default context have no prefix.
 */
import { errors } from './errors.ts';

export const DEFAULT_CONTEXT = '.';
/** Its config and mode apply to all contexts that have none. */
export const GLOBAL_SCOPE = ':.__GLOBAL:';
export const ALL_CONTEXTS = ':*:';

const contextPrefix = /^:(\.[^:]*)(?::|$)/;

export function contextOf(subject: string): string {
  return contextPrefix.exec(subject)?.[1] ?? DEFAULT_CONTEXT;
}

export function unqualified(subject: string): string {
  return subject.replace(contextPrefix, '');
}

export function qualified(context: string, name = ''): string {
  return context === DEFAULT_CONTEXT ? name : `:${context}:${name}`;
}

/** The one spelling under which a subject is stored. */
export function normalized(subject: string): string {
  return qualified(contextOf(subject), unqualified(subject));
}

/** References and aliases without a context mean the context of the subject that has them. */
export function relativeTo(parent: string, subject: string): string {
  return contextPrefix.test(subject) ? normalized(subject) : qualified(contextOf(parent), subject);
}

/** Accepts `staging`, `.staging` and `:.staging:`. */
export function parseContext(text: string): string {
  const name = /^:?\.?([^:]*):?$/.exec(text)?.[1];
  if (name === undefined) throw errors.invalidContext(text);
  return `.${name}`;
}

export function hasPrefix(subject: string, prefix: string): boolean {
  if (prefix.startsWith(ALL_CONTEXTS)) {
    return unqualified(subject).startsWith(prefix.slice(ALL_CONTEXTS.length));
  }
  return (
    contextOf(subject) === contextOf(prefix) && unqualified(subject).startsWith(unqualified(prefix))
  );
}

/** A scope is what can have a config and a mode: a subject, or a context. */
export function isInScope(subject: string, scope: string): boolean {
  if (scope === GLOBAL_SCOPE) return true;
  return unqualified(scope) === '' ? contextOf(subject) === contextOf(scope) : subject === scope;
}

export function checkScope(scope: string): void {
  const isReserved = ['__GLOBAL', '__EMPTY'].includes(unqualified(scope));
  if (isReserved || /\p{Cc}/u.test(scope)) throw errors.invalidSubject(scope);
}

export function checkSubject(subject: string): void {
  checkScope(subject);
  const isScope = unqualified(subject) === '' || subject.startsWith(GLOBAL_SCOPE);
  if (isScope || subject.startsWith(ALL_CONTEXTS)) throw errors.invalidSubject(subject);
}
