/** Shortens a list for a message. */
const LISTED_MAX = 10;

/** The first of a list that may be long. */
export function some(names: readonly string[]): string {
  const more = names.length - LISTED_MAX;
  const first = names.slice(0, LISTED_MAX).join(', ');
  return more > 0 ? `${first} and ${more} more` : first;
}
