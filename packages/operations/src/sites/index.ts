/** `@odradek/operations/sites`: a pair of sites, from its pairing to a failover, a switchover and back. */
export { describeSite, type SiteContext } from './context.ts';
export { type Drill, drillSites, POINT_AGE_MS_MAX, readinessOf } from './drill.ts';
export type { Loss } from './losses.ts';
export {
  goOnAlone,
  type PairPlan,
  type PairSettings,
  pairSites,
  planPair,
  unpairSite,
} from './pair.ts';
export type { SiteFinding } from './problems.ts';
export { planRejoin, type Rejoined, type RejoinPlan, rejoinSite } from './rejoin.ts';
export {
  failOverSite,
  planFailOver,
  planSwitchOver,
  type SwitchOverPlan,
  switchOverSite,
  type TakenOver,
} from './take-over.ts';
