/** A statement is logged in the character set of its session, which the event's status variables name. */

const CHARSET = 4;
const CATALOG = 6;
/** The sizes of the variables that may come before it: flags, SQL mode, and the steps of ids. */
const sizes: Readonly<Record<number, number>> = { 0: 4, 1: 8, 3: 4 };

/** The number of the session's collation, if the variables have it. */
export function collationIn(variables: Buffer): number | undefined {
  for (let at = 0; at + 2 < variables.length;) {
    const code = variables.readUInt8(at++);
    if (code === CHARSET) return variables.readUInt16LE(at);
    const size = code === CATALOG ? 1 + variables.readUInt8(at) : sizes[code];
    if (size === undefined) break;
    at += size;
  }
  return undefined;
}
