/** The suite "metadata-log". Its checks are in `run.ts`. */
import { checkListSuite } from '../../harness/check-list.ts';
import type { Suite } from '../../harness/suite.ts';
import { runMetadataLog } from './run.ts';

export const metadataLog: Suite = checkListSuite(
  {
    name: 'metadata-log',
    proves: 'Apache Kafka reads and continues our metadata log, and we its',
    inputs: ['packages/broker'],
    ciParts: [],
  },
  runMetadataLog,
);
