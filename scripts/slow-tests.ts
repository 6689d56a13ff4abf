/** What `npm test` leaves to `npm run test-rest`, so that it ends within five minutes. */
import { matchesGlob } from 'node:path';

/** `npm test` runs the simulation's seeds up to this one. */
export const QUICK_SEEDS = 4;

/** A test file belongs here if it takes more than about two seconds of processor time. */
export const slowTests: readonly string[] = [
  // These start whole clusters or many processes.
  '{sim,interop}/**',
  'examples/examples.test.ts',
  'packages/cli/src/{examples,live-changes,one-node-to-three,recovery-pages,service-topics}.test.ts',
  'packages/cli/src/{apply,backup,commands,demo,kafka,links,process,starting,verify}/**',
  'packages/server/src/node/{key-renewal,node-connect,node-gateway,service-guards}.test.ts',
  'packages/gateway/src/{*.test.ts,{api,v2}/**}',
  'packages/console/src/{messages,operations,sessions}/**',
  'packages/connect/src/{entries/worker,storage/offset-store}.test.ts',
  'packages/connect/src/tasks/{progress,session-watch,set-aside}.test.ts',
  'packages/connectors/src/{iceberg,mirror,s3}/**',
  'packages/iceberg/src/copy/**',
  'packages/client/src/{consumer/group/*,share-consumer/failover}.test.ts',
  'packages/broker/src/{replicas/replication-chaos,reset-connections}.test.ts',
  'packages/sql/src/{engine,service}/**',
  'packages/sql/src/views/{*.test.ts,{expressions,aggregates,records}/**}',
  'packages/schema-registry/src/{leader,work}/**',
  // These try thousands of inputs, or very large ones.
  'packages/**/{contract,corpus,damaged-frames,every-version,programs,soak,*fuzz}.test.ts',
  'packages/{log,machines}/src/**/model.test.ts',
  'packages/client/src/{arguments,schema-registry/other-versions}.test.ts',
  'packages/log/src/{compaction-thread/*,corruption}.test.ts',
  'packages/connectors/src/{capture/recorded-logs,file/rotation}.test.ts',
  'packages/log/src/{compaction/crash,decompression-bomb,integrity/integrity}.test.ts',
  'packages/object-store/src/stores.test.ts',
  'packages/raft/src/simulation.test.ts',
  'packages/schemas/src/rules/fields.test.ts',
  'packages/streams/src/{dsl/joins/foreign-key-joins,dsl/table-model,examples,pattern/hot-keys}.test.ts',
  'packages/streams/src/runtime/{async-commits,closed-windows,health,member,record-log,state,warnings}.test.ts',
  'packages/streams/src/runtime/versions/{deployment,released}.test.ts',
  'packages/streams/src/{pattern/pattern-store,records/bytes}.test.ts',
  'packages/wire/src/compression/fast-paths.test.ts',
];

export function isSlow(file: string): boolean {
  return slowTests.some((pattern) => matchesGlob(file, pattern));
}
