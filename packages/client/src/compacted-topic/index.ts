/** `@odradek/client/compacted-topic`: a topic in which a service keeps its state. */
export { CompactedTopic, type CompactedTopicParts } from './compacted-topic.ts';
export { ensureTopic, type TopicLayout } from './create-topic.ts';
export { SiteWatch, type Tenure } from './site-watch.ts';
