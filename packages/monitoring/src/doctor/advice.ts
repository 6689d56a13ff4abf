/** Completes the commands in advice, so that they reach the same cluster when they are pasted. */
import { shellWord } from '@odradek/world/text';
import type { Finding } from './findings.ts';

type Flag = 'bootstrap-server' | 'profile' | 'command-config';

/** Properties on the command line may be passwords, and are not repeated. */
export type ConnectionFlags = { readonly [Name in Flag]?: string | undefined };

const allFlags: readonly Flag[] = ['bootstrap-server', 'profile', 'command-config'];
const flagsOf: readonly (readonly [command: RegExp, flags: readonly Flag[]])[] = [
  // The cluster is the one in the application's options.
  [/^odradek streams check /, []],
  // They run against the site that is to follow.
  [/^odradek site (rejoin|pair)\b/, []],
  [
    /^odradek (cluster|configs|debug bundle|delete-records|doctor|groups|iceberg|links|log dirs|quorum|site|streams|topics)\b/,
    allFlags,
  ],
  [/^odradek (connect|sql) /, ['profile', 'command-config']],
  [/^kafka-\S+\.sh /, ['bootstrap-server', 'command-config']],
];

const endsWithCommand: ReadonlySet<Finding['problem']> = new Set([
  'ThrottleLeftOver',
  'TransactionHangs',
]);

export function connectedFinding(finding: Finding, connection: ConnectionFlags): Finding {
  return {
    ...finding,
    affected: finding.affected.map((line) =>
      endsWithCommand.has(finding.problem)
        ? line.replace(/(?<=: ).+/, (code) => connected(code, connection))
        : connectedText(line, connection),
    ),
    steps: finding.steps.map((step) => connectedText(step, connection)),
  };
}

/** Commands are in backticks, or indented on a line of their own. */
export function connectedText(text: string, connection: ConnectionFlags): string {
  return text
    .replaceAll(/`([^`]+)`/g, (_, code) => `\`${connected(code, connection)}\``)
    .replaceAll(/(?<=^ {2})odradek .+/gm, (code) => connected(code, connection));
}

/** Such as `--bootstrap-server kafka:9092`. */
export function flagsText(connection: ConnectionFlags, flags: readonly Flag[] = allFlags): string {
  return flags
    .filter((flag) => connection[flag] !== undefined)
    .map((flag) => `--${flag} ${shellWord(`${connection[flag]}`)}`)
    .join(' ');
}

function connected(code: string, connection: ConnectionFlags): string {
  const [, flags = []] = flagsOf.find(([command]) => command.test(code)) ?? [];
  const text = flagsText(connection, flags);
  return text === '' ? code : `${code} ${text}`;
}
