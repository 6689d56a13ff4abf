/** The suite "streams-equivalence". Its checks are in `run.ts`. */
import { checkListSuite } from '../../harness/check-list.ts';
import type { Suite } from '../../harness/suite.ts';
import { runStreamsEquivalence } from './run.ts';

export const streamsEquivalence: Suite = checkListSuite(
  {
    name: 'streams-equivalence',
    proves: 'topologies of Kafka Streams write here what they write in Java, record for record',
    inputs: ['packages/streams'],
  },
  () => runStreamsEquivalence(),
);
