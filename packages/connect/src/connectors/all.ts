/** The connectors that come along. Each imports its driver only when a task starts. */
import type { SinkConnector, SourceConnector } from '../plugin/connector.ts';

export const connectors: readonly (SourceConnector | SinkConnector)[] = [];
