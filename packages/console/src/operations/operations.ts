/** All operations. Each is served as `POST /api/NAME`. */
import { clusterOperations } from './cluster.ts';
import { connectOperations } from './connect.ts';
import { groupOperations } from './groups.ts';
import { recordOperations } from './records.ts';
import { schemaOperations } from './schemas.ts';
import { securityOperations } from './security.ts';
import { topicOperations } from './topics.ts';

export const operations = {
  ...clusterOperations,
  ...connectOperations,
  ...groupOperations,
  ...recordOperations,
  ...schemaOperations,
  ...securityOperations,
  ...topicOperations,
};
