/** How the names of PostgreSQL's clients, with a database and a schema, map to the flat names of topics and views. */

/** A session may know it by another name too, since a client can connect with any. */
export const DATABASE = 'odradek';
const DEFAULT_SCHEMA = 'public';

/**
 * Without `public.` or `DATABASE.public.` at its start. The name of any other database stays, since
 * `shop.public.users` is how change events name their topics, and must never mean the topic `users`.
 */
export function localName(path: readonly string[], database: string | undefined): string {
  const [first, second] = path.map((part) => part.toLowerCase());
  const isDatabase = first === DATABASE || first === database?.toLowerCase();
  if (path.length > 2 && isDatabase && second === DEFAULT_SCHEMA) return path.slice(2).join('.');
  return path.slice(path.length > 1 && first === DEFAULT_SCHEMA ? 1 : 0).join('.');
}

/** What a path may name, in the order of precedence. */
export function namesOf(path: readonly string[], database: string | undefined): string[] {
  return [...new Set([path.join('.'), localName(path, database)])];
}
