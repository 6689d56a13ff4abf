/** All commands by name: `topics create` is in `commands/topics/create.ts`. */
import type { CommandList } from './command-line/command.ts';

/** In the order of the help. Summaries are here so that the overview need not load all commands. */
export const commands: CommandList = {
  start: ['Starts a node', async () => (await import('./commands/start.ts')).start],
  demo: [
    'Starts a temporary node with the live traffic of a shop',
    async () => (await import('./commands/demo.ts')).demo,
  ],
  'topics create': [
    'Creates topics',
    async () => (await import('./commands/topics/create.ts')).topicsCreate,
  ],
  'topics list': [
    'Lists topics',
    async () => (await import('./commands/topics/list.ts')).topicsList,
  ],
  'topics describe': [
    'Describes topics',
    async () => (await import('./commands/topics/describe.ts')).topicsDescribe,
  ],
  'topics alter': [
    'Adds partitions to topics, or changes their replication factor',
    async () => (await import('./commands/topics/alter.ts')).topicsAlter,
  ],
  'topics delete': [
    'Deletes topics',
    async () => (await import('./commands/topics/delete.ts')).topicsDelete,
  ],
  apply: [
    'Makes topics, users, ACLs, quotas, schemas, views, connectors and links what YAML files say',
    async () => (await import('./commands/apply.ts')).apply,
  ],
  produce: ['Sends lines as records', async () => (await import('./commands/produce.ts')).produce],
  consume: ['Prints records', async () => (await import('./commands/consume.ts')).consume],
  'groups list': [
    'Lists groups',
    async () => (await import('./commands/groups/list.ts')).groupsList,
  ],
  'groups describe': [
    'Describes groups: members, offsets, lag',
    async () => (await import('./commands/groups/describe.ts')).groupsDescribe,
  ],
  'groups delete': [
    'Deletes groups that have no members',
    async () => (await import('./commands/groups/delete.ts')).groupsDelete,
  ],
  'groups reset-offsets': [
    'Changes the committed offsets of a group',
    async () => (await import('./commands/groups/reset-offsets.ts')).groupsResetOffsets,
  ],
  'groups delete-offsets': [
    'Deletes committed offsets of a group',
    async () => (await import('./commands/groups/delete-offsets.ts')).groupsDeleteOffsets,
  ],
  'jobs list': ['Lists job queues', async () => (await import('./commands/jobs/list.ts')).jobsList],
  'jobs failed': [
    'Lists the failed jobs of a queue',
    async () => (await import('./commands/jobs/failed.ts')).jobsFailed,
  ],
  'jobs retry': [
    'Adds failed jobs to their queue again',
    async () => (await import('./commands/jobs/retry.ts')).jobsRetry,
  ],
  'jobs remove': [
    'Removes failed jobs',
    async () => (await import('./commands/jobs/remove.ts')).jobsRemove,
  ],
  'configs describe': [
    'Shows settings',
    async () => (await import('./commands/configs/describe.ts')).configsDescribe,
  ],
  'configs alter': [
    'Changes settings',
    async () => (await import('./commands/configs/alter.ts')).configsAlter,
  ],
  offsets: [
    'Shows the offsets of partitions: first, last, or by time',
    async () => (await import('./commands/offsets.ts')).offsets,
  ],
  'delete-records': [
    'Deletes the records below an offset',
    async () => (await import('./commands/delete-records.ts')).deleteRecords,
  ],
  doctor: [
    'Says what is wrong with the cluster, and what to do',
    async () => (await import('./commands/doctor.ts')).doctor,
  ],
  'migrate check': [
    'Lists what would stop or differ if a node of Apache Kafka ran Odradek',
    async () => (await import('./commands/migrate-check.ts')).migrateCheck,
  ],
  'debug bundle': [
    "Collects a node's profile, metrics and settings",
    async () => (await import('./commands/debug-bundle.ts')).debugBundle,
  ],
  'monitoring export': [
    'Writes dashboards and alert rules for Grafana and Prometheus',
    async () => (await import('./commands/monitoring-export.ts')).monitoringExport,
  ],
  'kubernetes node': [
    'Runs the node of a pod of the Helm chart',
    async () => (await import('./commands/kubernetes/commands.ts')).kubernetesNode,
  ],
  'kubernetes profile': [
    'Writes the default profile in a pod of the Helm chart',
    async () => (await import('./commands/kubernetes/commands.ts')).kubernetesProfile,
  ],
  'kubernetes apply': [
    'Applies the resources of the Helm chart in its pod',
    async () => (await import('./commands/kubernetes/commands.ts')).kubernetesApply,
  ],
  'cluster status': [
    'Reports the health of the cluster; exit status 1 if something is wrong',
    async () => (await import('./commands/cluster/status.ts')).clusterStatus,
  ],
  'cluster describe': [
    'Describes the cluster: brokers, quorum, features',
    async () => (await import('./commands/cluster.ts')).clusterDescribe,
  ],
  'cluster balance': [
    'Shows how balanced brokers and their disks are, and moves partitions with --execute',
    async () => (await import('./commands/cluster/balance.ts')).clusterBalance,
  ],
  'cluster drain': [
    'Moves all replicas off a broker or one of its disks, so that it can be removed',
    async () => (await import('./commands/cluster/drain.ts')).clusterDrain,
  ],
  'cluster can-stop': [
    'Says whether a node can be stopped now without an interruption',
    async () => (await import('./commands/cluster/can-stop.ts')).clusterCanStop,
  ],
  'cluster recover': [
    'Shows what partitions without a leader wait for, or goes on without it',
    async () => (await import('./commands/cluster/recover.ts')).clusterRecover,
  ],
  'cluster verify': [
    'Reads all replicas and compares them',
    async () => (await import('./commands/cluster/verify.ts')).clusterVerify,
  ],
  'cluster add-voter': [
    'Adds a controller to the voters of the quorum',
    async () => (await import('./commands/cluster/add-voter.ts')).clusterAddVoter,
  ],
  'cluster remove-voter': [
    'Removes a voter from the quorum',
    async () => (await import('./commands/cluster/remove-voter.ts')).clusterRemoveVoter,
  ],
  'cluster unregister': [
    'Removes a stopped node: a drained broker, or a former voter',
    async () => (await import('./commands/cluster/unregister.ts')).clusterUnregister,
  ],
  quorum: [
    'Describes the controller quorum: leader, voters, lag',
    async () => (await import('./commands/quorum.ts')).quorum,
  ],
  reassign: [
    'Moves partitions to other brokers; lists and cancels reassignments',
    async () => (await import('./commands/reassign.ts')).reassign,
  ],
  'api-versions': [
    'Lists the API versions that a broker supports',
    async () => (await import('./commands/api-versions.ts')).apiVersions,
  ],
  sql: ['Queries topics with SQL', async () => (await import('./commands/sql.ts')).sql],
  'sql-server': [
    'Runs the SQL service for any Kafka cluster',
    async () => (await import('./commands/sql-server.ts')).sqlServer,
  ],
  gateway: [
    'Runs the HTTP gateway for any Kafka cluster',
    async () => (await import('./commands/gateway.ts')).gateway,
  ],
  console: [
    'Runs the web console for any Kafka cluster',
    async () => (await import('./commands/console.ts')).webConsole,
  ],
  registry: [
    'Runs a schema registry for any Kafka cluster',
    async () => (await import('./commands/registry.ts')).registry,
  ],
  'links create': [
    'Starts to copy another cluster into this one, with the same offsets',
    async () => (await import('./commands/links/create.ts')).linksCreate,
  ],
  'links list': [
    'Lists cluster links with their state and lag',
    async () => (await import('./commands/links/list.ts')).linksList,
  ],
  'links describe': [
    'Shows the topics, lag and problems of a link; exit status 1 if it has any',
    async () => (await import('./commands/links/describe.ts')).linksDescribe,
  ],
  'links alter': [
    'Changes the settings of a link',
    async () => (await import('./commands/links/alter.ts')).linksAlter,
  ],
  'links pause': [
    'Pauses the copying of a link',
    async () => (await import('./commands/links/pause.ts')).linksPause,
  ],
  'links resume': [
    'Resumes the copying of a link',
    async () => (await import('./commands/links/resume.ts')).linksResume,
  ],
  'links promote': [
    'Opens linked topics for writes when nothing is left to copy',
    async () => (await import('./commands/links/promote.ts')).linksPromote,
  ],
  'links fail-over': [
    'Opens linked topics for writes at once, when the source is gone',
    async () => (await import('./commands/links/fail-over.ts')).linksFailOver,
  ],
  'links fail-back': [
    'Makes topics copies of the cluster that took over from this one',
    async () => (await import('./commands/links/fail-back.ts')).linksFailBack,
  ],
  'links recover': [
    'Shows records that differ from the source, and sets them aside with --discard',
    async () => (await import('./commands/links/recover.ts')).linksRecover,
  ],
  'links delete': [
    'Deletes a link whose topics are promoted',
    async () => (await import('./commands/links/delete.ts')).linksDelete,
  ],
  'site pair': [
    'Makes an empty cluster the standby of another one',
    async () => (await import('./commands/site/pair.ts')).sitePair,
  ],
  'site describe': [
    'Shows the role of a site; exit status 1 if it has a problem',
    async () => (await import('./commands/site/describe.ts')).siteDescribe,
  ],
  'site drill': [
    'Tells what a failover would lose or break; exit status 1 if there is a problem',
    async () => (await import('./commands/site/drill.ts')).siteDrill,
  ],
  'site fail-over': [
    'Makes the standby active, when the other site is lost',
    async () => (await import('./commands/site/fail-over.ts')).siteFailOver,
  ],
  'site switch-over': [
    'Makes a site active and the other one its standby, and loses nothing',
    async () => (await import('./commands/site/switch-over.ts')).siteSwitchOver,
  ],
  'site rejoin': [
    'Makes a site that was replaced the standby',
    async () => (await import('./commands/site/rejoin.ts')).siteRejoin,
  ],
  'site go-on': [
    'Lets the active site run its services while the other one is gone',
    async () => (await import('./commands/site/go-on.ts')).siteGoOn,
  ],
  'site unpair': [
    'Ends a pair of sites',
    async () => (await import('./commands/site/unpair.ts')).siteUnpair,
  ],
  mirror: [
    'Copies one cluster to another, and keeps it up to date',
    async () => (await import('./commands/mirror.ts')).mirror,
  ],
  'schemas list': [
    'Lists the subjects of a schema registry, or the versions of one',
    async () => (await import('./commands/schemas/list.ts')).schemasList,
  ],
  'schemas show': [
    'Prints a registered schema',
    async () => (await import('./commands/schemas/show.ts')).schemasShow,
  ],
  'schemas register': [
    'Registers a schema file with its imports',
    async () => (await import('./commands/schemas/register.ts')).schemasRegister,
  ],
  'schemas check': [
    'Checks whether a new version of a schema fits the earlier ones',
    async () => (await import('./commands/schemas/check.ts')).schemasCheck,
  ],
  'schemas diff': [
    'Shows the changes between two schemas',
    async () => (await import('./commands/schemas/diff.ts')).schemasDiff,
  ],
  'schemas delete': [
    'Deletes a subject or a version',
    async () => (await import('./commands/schemas/delete.ts')).schemasDelete,
  ],
  'schemas generate': [
    'Writes TypeScript types and serdes for subjects',
    async () => (await import('./commands/schemas/generate.ts')).schemasGenerate,
  ],
  'connect apply': [
    'Creates and changes connectors as files say',
    async () => (await import('./commands/connect/apply.ts')).connectApply,
  ],
  'connect list': [
    'Lists connectors',
    async () => (await import('./commands/connect/connectors.ts')).connectList,
  ],
  'connect status': [
    'Shows the tasks of a connector, their problems, and why they failed',
    async () => (await import('./commands/connect/connectors.ts')).connectStatus,
  ],
  'connect acknowledge': [
    'Removes a problem about lost or doubtful data from the status',
    async () => (await import('./commands/connect/connectors.ts')).connectAcknowledge,
  ],
  'connect pause': [
    'Pauses connectors',
    async () => (await import('./commands/connect/connectors.ts')).connectPause,
  ],
  'connect resume': [
    'Resumes paused or stopped connectors',
    async () => (await import('./commands/connect/connectors.ts')).connectResume,
  ],
  'connect stop': [
    'Stops connectors, so that their offsets can be changed',
    async () => (await import('./commands/connect/connectors.ts')).connectStop,
  ],
  'connect restart': [
    'Restarts connectors and their tasks',
    async () => (await import('./commands/connect/connectors.ts')).connectRestart,
  ],
  'connect delete': [
    'Deletes connectors',
    async () => (await import('./commands/connect/connectors.ts')).connectDelete,
  ],
  'connect snapshot': [
    'Makes a connector for change capture read tables again',
    async () => (await import('./commands/connect/snapshot.ts')).connectSnapshot,
  ],
  'connect verify': [
    'Compares captured tables with their copies, and names the keys that differ',
    async () => (await import('./commands/connect/verify.ts')).connectVerify,
  ],
  'connect try': [
    'Shows the first records of a connector after each transform',
    async () => (await import('./commands/connect/try.ts')).connectTry,
  ],
  'connect new': [
    'Creates a project for a connector of your own',
    async () => (await import('./commands/connect/new.ts')).connectNew,
  ],
  'connect worker': [
    'Runs a Connect worker for any Kafka cluster',
    async () => (await import('./commands/connect/worker.ts')).connectWorker,
  ],
  'iceberg add': [
    'Keeps topics as Iceberg tables',
    async () => (await import('./commands/iceberg/add.ts')).icebergAdd,
  ],
  'iceberg status': [
    'Shows how far Iceberg tables are behind, and their problems',
    async () => (await import('./commands/iceberg/status.ts')).icebergStatus,
  ],
  'iceberg verify': [
    "Compares a topic's Iceberg table with that topic, or with its database",
    async () => (await import('./commands/iceberg/verify.ts')).icebergVerify,
  ],
  'iceberg erase': [
    "Removes deleted rows from all files and snapshots of a topic's table now",
    async () => (await import('./commands/iceberg/erase.ts')).icebergErase,
  ],
  'iceberg remove': [
    'Stops writing the Iceberg table of a topic, and leaves the table',
    async () => (await import('./commands/iceberg/remove.ts')).icebergRemove,
  ],
  'streams run': [
    'Runs a streams application in one or more processes',
    async () => (await import('./commands/streams/run.ts')).streamsRun,
  ],
  'streams describe': [
    'Describes a streams application, or draws its topology',
    async () => (await import('./commands/streams/describe.ts')).streamsDescribe,
  ],
  'streams check': [
    'Says what a new version of a streams application would do to its state',
    async () => (await import('./commands/streams/check.ts')).streamsCheck,
  ],
  'streams lag': [
    'Shows how far the tasks of a streams application are behind',
    async () => (await import('./commands/streams/lag.ts')).streamsLag,
  ],
  'streams reset': [
    'Resets a stopped streams application, so that it starts over',
    async () => (await import('./commands/streams/reset.ts')).streamsReset,
  ],
  'log dump': [
    'Prints segments, indexes and snapshots of a log directory',
    async () => (await import('./commands/log/dump.ts')).logDump,
  ],
  'log dirs': [
    'Shows the contents of the brokers’ log directories',
    async () => (await import('./commands/log/directories.ts')).logDirectories,
  ],
  'perf produce': [
    'Measures the throughput of a producer',
    async () => (await import('./commands/perf/produce.ts')).perfProduce,
  ],
  'perf consume': [
    'Measures the throughput of a consumer',
    async () => (await import('./commands/perf/consume.ts')).perfConsume,
  ],
  'perf latency': [
    'Measures the latency from producer to consumer',
    async () => (await import('./commands/perf/latency.ts')).perfLatency,
  ],
  'users list': [
    'Lists users with a password (SCRAM)',
    async () => (await import('./commands/users/list.ts')).usersList,
  ],
  'users set': [
    'Sets a user’s password (SCRAM)',
    async () => (await import('./commands/users/set.ts')).usersSet,
  ],
  'users delete': [
    'Deletes a user’s password',
    async () => (await import('./commands/users/delete.ts')).usersDelete,
  ],
  'acls list': [
    'Lists ACLs: all, or those for some resources',
    async () => (await import('./commands/acls/list.ts')).aclsList,
  ],
  'acls add': [
    'Adds ACLs, which allow or deny operations',
    async () => (await import('./commands/acls/add.ts')).aclsAdd,
  ],
  'acls remove': [
    'Removes ACLs',
    async () => (await import('./commands/acls/remove.ts')).aclsRemove,
  ],
  'tokens create': [
    'Creates a delegation token, with which others can act as you',
    async () => (await import('./commands/tokens/create.ts')).tokensCreate,
  ],
  'tokens list': [
    'Lists the delegation tokens that you may see',
    async () => (await import('./commands/tokens/list.ts')).tokensList,
  ],
  'tokens renew': [
    'Extends the lifetime of a delegation token',
    async () => (await import('./commands/tokens/renew.ts')).tokensRenew,
  ],
  'tokens expire': [
    'Expires a delegation token',
    async () => (await import('./commands/tokens/expire.ts')).tokensExpire,
  ],
  'certs authority': [
    'Creates a certificate authority',
    async () => (await import('./commands/certs/authority.ts')).certsAuthority,
  ],
  'certs create': [
    'Creates a certificate for a node (with --host) or a client',
    async () => (await import('./commands/certs/create.ts')).certsCreate,
  ],
  'security quickstart': [
    'Writes a complete secure configuration with certificates',
    async () => (await import('./commands/security-quickstart.ts')).securityQuickstart,
  ],
  'profiles list': [
    'Lists profiles: named connection settings',
    async () => (await import('./commands/profiles/list.ts')).profilesList,
  ],
  'profiles show': [
    'Shows a profile without its secrets',
    async () => (await import('./commands/profiles/show.ts')).profilesShow,
  ],
  'profiles use': [
    'Selects the default profile, for commands without connection options',
    async () => (await import('./commands/profiles/use.ts')).profilesUse,
  ],
  completion: [
    'Prints the completion script for a shell',
    async () => (await import('./commands/completion.ts')).completion,
  ],
  backup: [
    'Copies a running cluster to a directory, S3, Google Cloud or Azure',
    async () => (await import('./commands/backup/take.ts')).backup,
  ],
  'backup list': [
    'Lists the backups in a store, or the topics of one',
    async () => (await import('./commands/backup/list.ts')).backupList,
  ],
  'backup verify': [
    'Reads a backup and checks it, without a cluster',
    async () => (await import('./commands/backup/verify.ts')).backupVerify,
  ],
  restore: [
    'Fills a new cluster from a backup, or brings back a topic',
    async () => (await import('./commands/backup/restore.ts')).restore,
  ],
  'storage format': [
    'Formats the directories of a node',
    async () => (await import('./commands/storage.ts')).storageFormat,
  ],
  'storage info': [
    'Describes the directories of a node',
    async () => (await import('./commands/storage.ts')).storageInfo,
  ],
  'storage reset-metadata': [
    "Sets a stopped node's metadata aside, so that it fetches the quorum's",
    async () => (await import('./commands/storage-reset-metadata.ts')).storageResetMetadata,
  ],
  'storage verify': [
    'Checks the logs in a directory for damage',
    async () => (await import('./commands/storage-verify.ts')).storageVerify,
  ],
  'storage random-uuid': [
    'Prints a new cluster id',
    async () => (await import('./commands/storage.ts')).storageRandomUuid,
  ],
  'storage version-mapping': [
    'Lists the feature levels of a release',
    async () => (await import('./commands/storage.ts')).storageVersionMapping,
  ],
  'storage feature-dependencies': [
    'Lists the dependencies of a feature level',
    async () => (await import('./commands/storage.ts')).storageFeatureDependencies,
  ],
};
