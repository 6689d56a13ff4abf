/** `@odradek/operations/topics`: which topics are internal, and what they are for. */
export { describeInternalTopics, minInSyncOf } from './replication.ts';
export {
  describeDeclaredRoles,
  describeTopicRoles,
  type RoleEvidence,
  type TopicRole,
  TopicRoles,
} from './roles.ts';
export { hasViews, VIEW_PREFIX } from './views.ts';
