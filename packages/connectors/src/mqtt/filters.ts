/** Topic filters (MQTT 5, sections 4.7 and 4.8). */

export function isFilter(filter: string): boolean {
  return filter
    .split('/')
    .every(
      (level, index, all) =>
        !/[+#]/.test(level) || level === '+' || (level === '#' && index === all.length - 1),
    );
}

/** The filter without the group whose members share its messages. */
export function unshared(filter: string): string {
  return filter.replace(/^\$(share\/[^/]+|queue)\//, '');
}

export function mayMatch(filter: string, topic: string): boolean {
  const wanted = unshared(filter).split('/');
  // Brokers have prefixes of their own, which their messages lack.
  if (wanted[0]?.startsWith('$') && !topic.startsWith('$')) return wanted[0] !== '$SYS';
  const levels = topic.split('/');
  const isOpen = wanted.at(-1) === '#';
  return (
    (isOpen ? levels.length >= wanted.length - 1 : levels.length === wanted.length) &&
    wanted.every((level, index) => level === '#' || level === '+' || level === levels[index])
  );
}

/** Whether some topic matches both. */
export function overlap(first: string, second: string): boolean {
  const [a, b] = [unshared(first).split('/'), unshared(second).split('/')];
  // A wildcard does not match a first level that begins with $.
  if (a[0]?.startsWith('$') !== b[0]?.startsWith('$')) return false;
  for (let at = 0; at < Math.max(a.length, b.length); at++) {
    const levels = [a[at], b[at]];
    if (levels.includes('#')) return true;
    if (levels.includes(undefined) || !(a[at] === b[at] || levels.includes('+'))) return false;
  }
  return true;
}
