/** The problems of the OpenSearch sink. */
import { problemKind } from '@odradek/connect';

export const newerVersions = problemKind({
  code: 'opensearch.newer-versions',
  severity: 'data-in-doubt',
  subject: 'partition',
  meaning:
    "The sink uses a record's offset as the version of its document, and some documents already have a higher version than the record that should replace them.",
  advice:
    'Higher versions are expected while the task catches up after a restart. If the task is not catching up, higher versions mean that the topic was recreated or that keys have moved to other partitions. In that case, rebuild the index.',
});
