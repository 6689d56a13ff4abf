/** Changes the role of this cluster in a pair of sites. Any command may be repeated. */
import { errorCode } from '@odradek/wire/errors';
import { SITE_LINK, type SiteRole, TERM_MAX } from '@odradek/wire/site-model';
import type { Decision, Immutable } from '../machine.ts';
import type { AlterSite, ClusterReplyOf, Outcome } from './commands.ts';
import type { ClusterEntry } from './entries.ts';
import { removalOf } from './link-records.ts';
import { linkNames, linkResourceType } from './link-state.ts';
import { settingsChanges } from './links.ts';
import { refusal, success } from './outcomes.ts';
import {
  failoverRecordOf,
  isOwnTopicOfSite,
  NO_PAIR,
  type Site,
  siteOf,
  siteRecordOf,
  TRANSACTIONS_TOPIC,
} from './site-state.ts';
import { openTopics, type Portion, removalOfPoints, removalOfTopic } from './site-topics.ts';
import type { ClusterState } from './state.ts';

type State = Immutable<ClusterState>;
type Made = Portion | Outcome;
type Common = Pick<Site, 'pairId' | 'term' | 'keptUsers' | 'takeover'>;

const WRITING: readonly SiteRole[] = ['active', 'draining', 'closed'];
const DONE: Portion = { entries: [], isComplete: true };

export function alterSite(
  state: State,
  command: AlterSite,
): Decision<ClusterEntry, ClusterReplyOf<'alterSite'>> {
  const before = siteOf(state);
  const made = changesOf(state, before, command);
  if ('errorCode' in made) return { entries: [], reply: { ...made, isComplete: false } };
  const unchanged = siteRecordOf(before).value;
  const entries = made.entries.filter((entry) => !('value' in entry) || entry.value !== unchanged);
  return { entries, reply: { ...success, isComplete: made.isComplete } };
}

function changesOf(state: State, site: Site, command: AlterSite): Made {
  const { action, pairId, term } = command;
  if (term < 0 || term > TERM_MAX)
    return invalid(`A pair of sites can change roles ${TERM_MAX} times.`);
  if (action === 'pair-as-active' || action === 'pair-as-standby')
    return pairing(state, site, command);
  if (site.role === 'unpaired')
    return action === 'unpair'
      ? DONE
      : invalid('This cluster is not paired. See odradek site pair --help.');
  if (pairId !== site.pairId) return invalid('This cluster is paired with another site.');
  if (action === 'replace') return replacement(site, term);
  if (action === 'fail-over' || action === 'switch-over') return takeover(site, command);
  if (term !== site.term) return changedMeanwhile(site);
  return step(state, site, command);
}

/** Within one term. */
function step(state: State, site: Site, { action, nowMs }: AlterSite): Made {
  const common = commonOf(site);
  const from = (
    roles: readonly SiteRole[],
    next: Site,
    more: readonly ClusterEntry[] = [],
  ): Made =>
    roles.includes(site.role) ? whole([...more, siteRecordOf(next)]) : changedMeanwhile(site);
  switch (action) {
    case 'go-on':
      return from(WRITING, { ...common, role: 'active', isAlone: true });
    case 'meet':
      return site.role === 'active' ? from(WRITING, { ...site, isAlone: false }) : DONE;
    case 'drain':
      return site.role === 'closed' ? DONE : from(WRITING, { ...common, role: 'draining' });
    case 'close':
      return from(['draining', 'closed'], { ...common, role: 'closed' });
    case 'rejoin':
      return from(['replaced', 'standby'], standbyOf(common), [
        ...removalOfPoints(state),
        ...removalOfTopics(state, (name) => name === TRANSACTIONS_TOPIC),
      ]);
    case 'open-topics':
      if (site.role === 'taking-over') return openTopics(state, site, nowMs);
      return site.role === 'active' ? DONE : changedMeanwhile(site);
    case 'activate':
      if (site.role === 'active') return DONE;
      if (openTopics(state, site, nowMs).entries.length > 0)
        return invalid('Not all topics are open yet.');
      return from(['taking-over'], { ...common, role: 'active', isAlone: true });
    default:
      return from(['active'], { ...common, role: 'unpaired', pairId: NO_PAIR, keptUsers: [] }, [
        ...removalOfPoints(state),
        ...removalOf(state, linkResourceType.settings, SITE_LINK),
      ]);
  }
}

function pairing(state: State, site: Site, command: AlterSite): Made {
  const { action, pairId, term, keptUsers, settings } = command;
  const made = settingsChanges(state, { link: SITE_LINK, entries: settings });
  if ('errorCode' in made) return made;
  if (site.role !== 'unpaired' && site.pairId === pairId)
    return whole([...made.entries, siteRecordOf({ ...site, keptUsers })]);
  const common = { pairId, term, keptUsers, takeover: site.takeover };
  if (action === 'pair-as-active') {
    const isActive = (site.role === 'unpaired' || site.role === 'active') && term === site.term;
    if (!isActive) return changedMeanwhile(site);
    return whole([...made.entries, siteRecordOf({ ...common, role: 'active', isAlone: true })]);
  }
  if (site.role !== 'unpaired') return invalid('This cluster is paired with another site.');
  if (linkNames(state).length > 0)
    return invalid('A standby can have no links. Delete them first.');
  const removals = removalOfTopics(
    state,
    (name) => name === TRANSACTIONS_TOPIC || !isOwnTopicOfSite(name),
  );
  return whole([...removals, ...made.entries, siteRecordOf(standbyOf(common))]);
}

/** A standby follows only the site that it has rejoined, since another term may have other records. */
function replacement(site: Site, term: number): Made {
  return term <= site.term
    ? DONE
    : whole([siteRecordOf({ ...commonOf(site), term, role: 'replaced' })]);
}

function takeover(site: Site, { action, term }: AlterSite): Made {
  const { role } = site;
  if (term === site.term && (role === 'taking-over' || role === 'active')) return DONE;
  if (term !== site.term + 1 || (role !== 'standby' && role !== 'replaced'))
    return changedMeanwhile(site);
  const point = role === 'standby' ? site.point : undefined;
  const isPlanned = action === 'switch-over';
  if (isPlanned && point?.finalOffset === undefined)
    return invalid('The other site still takes writes, so this one may lack some of them.');
  const begun = { isPlanned, fromTerm: site.term, pointMs: point?.takenMs };
  const next = siteRecordOf({ ...commonOf(site), term, role: 'taking-over', takeover: begun });
  return whole(isPlanned ? [next] : [failoverRecordOf(term), next]);
}

function standbyOf(common: Common): Site {
  return { ...common, takeover: undefined, role: 'standby', sourceOffset: -1 };
}

function commonOf({ pairId, term, keptUsers, takeover }: Site): Common {
  return { pairId, term, keptUsers, takeover };
}

function removalOfTopics(state: State, isRemoved: (name: string) => boolean): ClusterEntry[] {
  return [...state.topics.values()].flatMap((topic) =>
    isRemoved(topic.name) ? removalOfTopic(state, topic) : [],
  );
}

function whole(entries: readonly ClusterEntry[]): Portion {
  return { entries, isComplete: true };
}

function changedMeanwhile({ role, term }: Site): Outcome {
  return invalid(
    `This site has the role ${role} in term ${term}, which does not allow that. See odradek site describe.`,
  );
}

function invalid(message: string): Outcome {
  return refusal(errorCode.INVALID_REQUEST, message);
}
