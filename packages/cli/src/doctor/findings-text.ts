/** Prints findings, with commands that reach the same cluster when they are pasted. */
import { connectedFinding, type Finding } from '@odradek/monitoring';
import type { ConnectionChoice } from '../connecting/client.ts';

export function findingLines(finding: Finding, choice: ConnectionChoice): string[] {
  const { severity, meaning, affected, affectedCount, steps } = connectedFinding(finding, choice);
  const more = affectedCount - affected.length;
  return [
    `${severity.toUpperCase()}: ${meaning}`,
    ...affected.map((each) => `    ${each}`),
    ...(more > 0 ? [`    and ${more} more`] : []),
    ...steps.map((step) => `  - ${step}`),
    '',
  ].map(printable);
}

/** Names and traces come from other users, and must not control the terminal. */
export function printable(line: string): string {
  return line.replaceAll(/\p{Cc}/gu, '?');
}
