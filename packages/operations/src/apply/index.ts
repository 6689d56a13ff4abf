/** `@odradek/operations/apply`: makes a cluster what is declared. */

export { aclText } from '../links/acl-text.ts';
export { type ApplyOptions, type ApplyPlan, checkApply, planApply, runApply } from './apply.ts';
export {
  type AskWorker,
  connectorLeftovers,
  currentConnectors,
  deleteConnector,
  putConnector,
  validatedDifference,
} from './connector-changes.ts';
export type { Obstacle, Step } from './plan.ts';
export { type PruneScope, pruneKinds } from './pruning.ts';
export {
  type AclResource,
  type ConnectorConfig,
  type ConnectorResource,
  DEFAULT_ENTITY,
  entityText,
  type LinkResource,
  type QuotaResource,
  type Resources,
  type SchemaResource,
  type TopicResource,
  type UserResource,
  type ViewResource,
} from './resources.ts';
export type { ViewService } from './view-service.ts';
