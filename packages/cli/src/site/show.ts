/** A pair of sites as tables and sentences. */
import type {
  Drill,
  Loss,
  Rejoined,
  RejoinPlan,
  SiteFinding,
  TakenOver,
} from '@odradek/operations/sites';
import { withCode } from '@odradek/world/problems';
import { some } from '@odradek/world/text';
import type { Context } from '../process/context.ts';
import { tableOf } from '../process/output.ts';

const ROWS_MAX = 30;

/** Returns whether any is more than a remark. */
export function printFindings(context: Context, findings: readonly SiteFinding[]): boolean {
  for (const { code, severity, message, advice } of findings)
    context.printError(
      `\n${severity === 'remark' ? 'remark' : 'problem'}: ${withCode(message, code)}\n  ${advice}`,
    );
  return findings.some(({ severity }) => severity !== 'remark');
}

export function secondsText(ms: number): string {
  return `${Math.round(ms / 100) / 10} s`;
}

/** What a failover would lose. */
export function printDrill(context: Context, { site, other, losses }: Drill): void {
  if (typeof other === 'string') context.print(`The other site cannot be asked: ${other}`);
  if (site.role === 'replaced')
    context.print(
      'This site would go on with its own records, and lack all that the other site has taken since it took over.',
    );
  if (site.role !== 'standby' || site.pointAgeMs === undefined) return;
  context.print(
    `The recovery point is ${secondsText(site.pointAgeMs)} old. A failover loses what the active site has taken since${losses.length > 0 ? ':' : ', which is nothing as far as is known.'}`,
  );
  printLosses(context, losses);
}

export function printRejoin(
  context: Context,
  { losses, deletedTopics, tieredTopics }: RejoinPlan,
): void {
  if (losses === undefined)
    context.print(
      'This site compares its logs with those of the active site, and sets aside the records that differ.',
    );
  else if (losses.length > 0)
    context.print(
      'Only this site has these records. It sets them aside in files on its brokers; until then, odradek consume --partition reads them:',
    );
  printLosses(context, losses ?? []);
  if (tieredTopics.length > 0)
    context.print(
      `Those of the records that are only in the tier cannot be set aside, and are deleted. Read them first if you need them: ${some(tieredTopics)}`,
    );
  if (deletedTopics.length > 0)
    context.print(
      `These topics are deleted here with all their records, since the active site lacks them or some of their partitions, or has recreated them. Read them first if you need them: ${some(deletedTopics)}`,
    );
}

export function printRejoined(
  context: Context,
  { losses, deletedTopics, tieredTopics }: Rejoined,
): void {
  if (deletedTopics.length > 0)
    context.print(`These topics were deleted at this site: ${some(deletedTopics)}`);
  if (losses.length > 0)
    context.print(
      `These records were only at this site, and are set aside in files on its brokers${tieredTopics.length > 0 ? `, except for those of ${some(tieredTopics)} that were only in the tier` : ''}:`,
    );
  printLosses(context, losses);
}

export function printShortfalls(context: Context, { shortfalls }: TakenOver): void {
  if (shortfalls.length === 0) return;
  context.print(
    '\nThis site also lacks the following records from before its recovery point, for example because a power failure hit all replicas of their partitions. Transactions may be incomplete, and the offsets of groups may not match the records, so check the applications that use these partitions:',
  );
  printLosses(context, shortfalls);
}

/** The largest first. */
export function printLosses(context: Context, losses: readonly Loss[]): void {
  if (losses.length === 0) return;
  const rows = losses
    .toSorted((a, b) => b.count - a.count)
    .map(({ topic, partition, fromOffset, count }) => [topic, partition, fromOffset, count]);
  context.print(tableOf(['TOPIC', 'PARTITION', 'FROM OFFSET', 'OFFSETS'], rows.slice(0, ROWS_MAX)));
  if (rows.length > ROWS_MAX)
    context.print(`There are ${rows.length - ROWS_MAX} more partitions; --json shows all.`);
}
