/** The suite "java-messages". Its checks are in `run.ts`. */
import { checkListSuite } from '../../harness/check-list.ts';
import type { Suite } from '../../harness/suite.ts';
import { runJavaMessages } from './run.ts';

export const javaMessages: Suite = checkListSuite(
  {
    name: 'java-messages',
    proves: 'every message in every version goes through Apache Kafka’s own classes and back',
    inputs: ['packages/wire'],
  },
  runJavaMessages,
);
