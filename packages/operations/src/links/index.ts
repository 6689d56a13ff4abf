/** `@odradek/operations/links`: cluster links, from their creation to a promotion, a failover and back. */
export {
  chosen as chosenTopics,
  describeLink,
  describeLinks,
  type TopicChoice,
} from './chosen-topics.ts';
export { failBackLink, recoverLink } from './fail-back.ts';
export {
  LINK_LAG_MS_MAX,
  type LinkSummary,
  type LinkTrouble,
  summaryOf as summaryOfLink,
  troublesOf as troublesOfLink,
} from './health.ts';
export { leftOutOf as leftOutOfLink } from './left-out.ts';
export { alterLink, createLink, deleteLink, pauseLink, syncLink } from './manage.ts';
export { failOverLink, type OpenedPartition, type PromoteOptions, promoteLink } from './promote.ts';
export { linkSettings } from './settings.ts';
