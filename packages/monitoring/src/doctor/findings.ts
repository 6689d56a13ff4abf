/** Turns symptoms into findings: causes before their effects, with advice that has the real names. */
import { shellWord } from '@odradek/world/text';
import { type Problem, type Runbook, runbooks } from '../runbooks.ts';
import { type Affected, type Symptoms, textOf } from './check.ts';

export interface Finding extends Runbook {
  readonly problem: Problem;
  /** The first of them, such as `broker 2` or `orders-3`. The steps are for the very first. */
  readonly affected: readonly string[];
  readonly affectedCount: number;
  /** The problem codes of all that are affected, if their statuses have any. */
  readonly codes?: readonly string[];
}

const LISTED_MAX = 10;

/** Each can cause those after it, and all others. */
const causes: readonly Problem[] = [
  'MajorityLost',
  'DiskFailed',
  'DiskAlmostFull',
  'BrokerSick',
  'BrokerDown',
  'BrokerUnreachable',
  'NoRoomForReplicas',
  'ReplicasOffline',
  'LogDamaged',
  'PartitionsOffline',
  'RemoteStoreNotShared',
  'RemoteStorageFails',
  'RemoteRecordsUnreadable',
  'RestoreUnfinished',
  'SiteWaits',
  'TransactionHangs',
  'ThrottleLeftOver',
  'TransactionOpen',
  'RegistryUnreachable',
  'ConnectWorkersDown',
  'ConnectorFailed',
  'ConnectorHasProblems',
  'TableStalled',
  'ViewHasNoWorker',
  'ViewFailed',
  'ViewStalled',
  'StreamsNotReady',
];

export function findingsOf(symptoms: Symptoms): Finding[] {
  const problems = new Set([...causes, ...(Object.keys(runbooks) as Problem[])]);
  const findings = [...problems].flatMap((problem) => {
    const all = (symptoms[problem] ?? []).toSorted((a, b) => (textOf(a) < textOf(b) ? -1 : 1));
    const [first] = all;
    if (first === undefined) return [];
    const { severity, meaning, steps } = runbooks[problem];
    const listed = all.slice(0, LISTED_MAX);
    const advice = stepsFor(first, steps);
    if (listed.some((each) => stepsFor(each, steps).join() !== advice.join()))
      advice.push('These commands are for the first line. Adapt them for the others.');
    const codes = new Set(
      all.flatMap((each) => (typeof each === 'string' ? [] : (each.code ?? []))),
    );
    return {
      problem,
      severity,
      meaning,
      steps: advice,
      affected: listed.map(textOf),
      affectedCount: all.length,
      ...(codes.size > 0 && { codes: [...codes] }),
    };
  });
  return findings.sort((a, b) => a.severity.localeCompare(b.severity));
}

function stepsFor(affected: Affected | string, steps: readonly string[]): string[] {
  const { names = {}, advice }: Partial<Affected> = typeof affected === 'string' ? {} : affected;
  const filled = steps.map((step) => step.replaceAll(/`[^`]+`/g, (code) => filledIn(code, names)));
  return advice ? [advice, ...filled] : filled;
}

function filledIn(command: string, names: Affected['names']): string {
  return command.replaceAll(/\b[A-Z]{2,}\b/g, (word) => {
    const name = String(names[word] ?? word);
    // Anyone may name a group. Such a name must not become an option, or end the command's backticks.
    return /^-|[`\p{Cc}]/u.test(name) ? word : shellWord(name);
  });
}
