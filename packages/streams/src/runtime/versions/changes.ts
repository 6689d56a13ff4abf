/**
 * What becomes of an application's state when one version takes over from another. Every rule is tried,
 * so that neither their order nor an accepted refusal can hide another one. Pure.
 */
import type { StreamsSettings } from '../options.ts';
import { RULES } from './rules/all.ts';
import type { Rule } from './rules/rule.ts';
import { GLOBAL_INPUT_MISSING } from './rules/topics.ts';
import { lossName, OUTCOMES, type Outcome, type StateChange } from './state-change.ts';
import { type Situation, type Subject, subjectsOf, type Versions } from './subjects.ts';

type Acceptance = Pick<StreamsSettings, 'acceptedLosses' | 'onDeletedChangelog'>;

interface Match {
  readonly rule: Rule;
  readonly particulars: string;
  readonly isRefused: boolean;
}

/** The outcome is the one if no rule applies. */
const SITUATIONS: Readonly<Record<Situation, readonly [StateChange['type'], Outcome]>> = {
  'new-store': ['store', 'new'],
  'continued-store': ['store', 'kept'],
  'resumed-store': ['store', 'resumed'],
  'deleted-store': ['store', 'lost'],
  'input-store': ['store', 'kept'],
  'unlogged-store': ['store', 'orphaned'],
  'dropped-store': ['store', 'orphaned'],
  'continued-files': ['store', 'kept'],
  'dropped-files': ['store', 'orphaned'],
  'new-repartition': ['repartition topic', 'new'],
  'continued-repartition': ['repartition topic', 'kept'],
  'dropped-repartition': ['repartition topic', 'orphaned'],
  'new-input': ['input', 'new'],
  'continued-input': ['input', 'kept'],
  'missing-input': ['input', 'missing'],
  'dropped-input': ['input', 'orphaned'],
  'missing-global-input': ['input', 'missing'],
};

export function changesBetween(
  versions: Versions,
  acceptance: Acceptance,
  rules: readonly Rule[] = RULES,
): StateChange[] {
  return subjectsOf(versions).map((subject) => {
    const matches = rules.flatMap((rule) => {
      const particulars = rule.find(subject, versions);
      if (particulars === undefined) return [];
      const isRefused = rule.refuses && !isAccepted(subject.name, rule, acceptance);
      return { rule, particulars, isRefused };
    });
    return changeOf(subject, matches);
  });
}

/** No manifest has the topics of global stores, so there is nothing to compare. */
export function missingGlobalInput(name: string): StateChange {
  const match = { rule: GLOBAL_INPUT_MISSING, particulars: '', isRefused: false };
  return changeOf({ situation: 'missing-global-input', name }, [match]);
}

function isAccepted(name: string, { id, outcome }: Rule, acceptance: Acceptance): boolean {
  if (outcome === 'lost' && acceptance.onDeletedChangelog === 'continue') return true;
  return acceptance.acceptedLosses.some((each) => each === name || each === lossName(name, id));
}

function changeOf({ situation, name }: Subject, matches: readonly Match[]): StateChange {
  const [type, usual] = SITUATIONS[situation];
  const sorted = matches.toSorted(byGravity);
  const findings = sorted.map(({ rule, particulars, isRefused }) => ({
    rule: rule.id,
    detail: [particulars, rule.result, rule.remedy].filter(Boolean).join(' '),
    isRefused,
  }));
  const refusals = findings.filter(({ isRefused }) => isRefused);
  // Notes presume that the version runs: one may advise to delete the topic that a refusal protects.
  const shown = refusals.length > 0 ? refusals : findings;
  const gravest = sorted[0]?.rule.outcome ?? 'kept';
  return {
    type,
    name,
    outcome: gravest === 'kept' ? usual : gravest,
    detail: shown.map(({ rule, detail }) => `[${rule}] ${detail}`).join(' '),
    isRefused: refusals.length > 0,
    findings,
  };
}

function byGravity(a: Match, b: Match): number {
  return (
    Number(b.isRefused) - Number(a.isRefused) ||
    Number(b.rule.refuses) - Number(a.rule.refuses) ||
    OUTCOMES.indexOf(a.rule.outcome) - OUTCOMES.indexOf(b.rule.outcome) ||
    (a.rule.id < b.rule.id ? -1 : 1)
  );
}
