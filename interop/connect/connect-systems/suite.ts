/** The suite "connect-systems". `--only NAME` chooses one of its servers. */

import { runParts } from '../../harness/programs/servers.ts';
import type { Suite } from '../../harness/suite.ts';
import { checkJournal, checkSyslog } from './connect-logs.ts';
import { checkMqtt } from './connect-mqtt.ts';
import { checkS3 } from './connect-s3.ts';

const parts = { syslog: checkSyslog, journal: checkJournal, mqtt: checkMqtt, s3: checkS3 };

export const connectSystems: Suite = {
  name: 'connect-systems',
  proves: 'the connectors for syslog, the journal, MQTT and S3 work with real servers and clients',
  inputs: ['packages/connectors', 'packages/server/src/standalone'],
  run: (score, { only }) => runParts(score, only, parts),
};
