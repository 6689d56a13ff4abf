/** All operations. Each is served as `POST /api/NAME`. */
import { clusterOperations } from './cluster.ts';
import { connectOperations } from './connect.ts';
import { flowOperations } from './flow.ts';
import { groupOperations } from './groups.ts';
import { jobOperations } from './jobs.ts';
import { linkOperations } from './links.ts';
import { moveOperations } from './moves.ts';
import { overviewOperations } from './overview.ts';
import { recordOperations } from './records.ts';
import { schemaOperations } from './schemas.ts';
import { securityOperations } from './security.ts';
import { sqlOperations } from './sql.ts';
import { tableOperations } from './tables.ts';
import { topicOperations } from './topics.ts';

export const operations = {
  ...clusterOperations,
  ...connectOperations,
  ...flowOperations,
  ...groupOperations,
  ...jobOperations,
  ...linkOperations,
  ...moveOperations,
  ...overviewOperations,
  ...recordOperations,
  ...schemaOperations,
  ...securityOperations,
  ...sqlOperations,
  ...tableOperations,
  ...topicOperations,
};
