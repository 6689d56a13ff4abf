/**
 * Regular expressions in the rules that map principals. They come from the operator, and for names, Java's
 * and JavaScript's are equivalent. Their replacements are not.
 */

/** Throws what `invalid` returns. */
export function compiled(
  pattern: string,
  flags: string,
  invalid: (reason: string) => Error,
): RegExp {
  try {
    return new RegExp(pattern, flags);
  } catch (error) {
    throw invalid(error instanceof Error ? error.message : String(error));
  }
}

export function replaced(text: string, pattern: RegExp, replacement: string): string {
  return text.replace(pattern, (...found) => filled(replacement, groupsOf(found)));
}

/** A rule may end with `L` or `U`, for lower or upper case. */
export function inCase(name: string, letter: string | undefined): string {
  if (letter === 'L') return name.toLowerCase();
  return letter === 'U' ? name.toUpperCase() : name;
}

/** The whole match and its groups, which precede the offset in the arguments. */
function groupsOf(found: readonly unknown[]): readonly string[] {
  const end = found.findIndex((part) => typeof part === 'number');
  return found.slice(0, end).map((part) => (typeof part === 'string' ? part : ''));
}

/**
 * `$12` is group 1 followed by a 2 if there are fewer groups; `$9` is kept if there is no such group.
 */
function filled(replacement: string, groups: readonly string[]): string {
  return replacement.replace(/\\(.)|\$(\d+)/gs, (whole, escaped?: string, digits?: string) => {
    if (digits === undefined) return escaped ?? '';
    for (let length = digits.length; length > 0; length--) {
      const group = groups[Number(digits.slice(0, length))];
      if (group !== undefined) return group + digits.slice(length);
    }
    return whole;
  });
}
