/** The settings of the HTTP services that `odradek start` runs beside a broker. */
import { boolean, int, list, long, password, string } from '@odradek/world/settings';
import { atLeast, oneOf } from '@odradek/world/settings/validators';
import { serviceListener } from '../http-listener.ts';

const MIB = 1024 * 1024;

export const serviceConfigs = {
  'http.security.listener.name': string(null, 'MEDIUM', {
    internal: true,
    documentation:
      'The Kafka listener whose keys, users and tokens the HTTP services use. By default the first ' +
      'with SASL, or else with TLS; that between brokers comes last.',
  }),
  'connect.listener': string('', 'HIGH', {
    valid: serviceListener,
    internal: true,
    documentation:
      'Where the Connect worker answers, such as http://localhost:8083. Empty: nowhere. ' +
      "Its users can read and write files as the node's operating system user.",
  }),
  'connect.plugin.path': string('', 'MEDIUM', {
    internal: true,
    documentation: 'Files and directories with plugins for that worker, separated by commas.',
  }),
  'connect.worker.config': string(null, 'MEDIUM', {
    internal: true,
    documentation: 'A properties file with further settings for that worker.',
  }),
  'connect.protected.paths': list([], 'MEDIUM', {
    internal: true,
    documentation:
      "Files and directories that this worker's file connectors and config providers must not use, " +
      "in addition to the node's own data, keys, settings and audit log.",
  }),
  'connect.guarded.topics': list(
    ['_connect-configs', '_connect-offsets', '_connect-status'],
    'LOW',
    {
      internal: true,
      documentation:
        'Topics of Connect workers. An ACL for * covers them only for those with Alter on the cluster. Set it alike on all nodes.',
    },
  ),
  'connect.guarded.groups': list(['_connect'], 'LOW', {
    internal: true,
    documentation: 'Groups of Connect workers, which are guarded in the same way.',
  }),
  'connect.has.connectors': boolean(false, 'LOW', {
    internal: true,
    update: 'cluster-wide',
    documentation:
      'Written by nodes whose worker has connectors, so that the other nodes start their workers.',
  }),
  'console.listener': string('', 'HIGH', {
    valid: serviceListener,
    internal: true,
    documentation: 'Where the web console answers, such as http://localhost:8080. Empty: nowhere.',
  }),
  'console.read.only': boolean(false, 'MEDIUM', {
    internal: true,
    documentation: 'Whether the console refuses all changes.',
  }),
  'console.masked.fields': string('', 'MEDIUM', {
    internal: true,
    documentation:
      'Fields and headers that the console and SQL hide, as FIELD or TOPIC:FIELD with commas between them.',
  }),
  'console.path.prefix': string('', 'LOW', {
    internal: true,
    documentation:
      'The path of the console, such as /kafka, behind a proxy that does not remove it.',
  }),
  'console.oidc.issuer.url': string('', 'LOW', {
    internal: true,
    documentation: 'The OpenID Connect provider at which users of the console sign in.',
  }),
  'console.oidc.client.id': string('', 'LOW', {
    internal: true,
    documentation: "The console's client id at the OpenID Connect provider.",
  }),
  'console.oidc.client.secret': password(null, 'LOW', {
    internal: true,
    documentation: "The console's client secret, unless it is a public client.",
  }),
  'console.oidc.scope': string('openid', 'LOW', {
    internal: true,
    documentation: 'The scopes that the console asks for, with spaces between them.',
  }),
  'gateway.listener': string('', 'HIGH', {
    valid: serviceListener,
    internal: true,
    documentation: 'Where the HTTP gateway answers, such as http://localhost:8082. Empty: nowhere.',
  }),
  'gateway.anonymous.enable': boolean(false, 'MEDIUM', {
    internal: true,
    documentation:
      'Whether the gateway may listen on addresses other than localhost even though its callers do not have to log in.',
  }),
  'gateway.allowed.origins': list([], 'MEDIUM', {
    internal: true,
    documentation:
      'The sites whose pages may call the gateway, such as https://app.example.com, or * for all.',
  }),
  'gateway.peers': list([], 'LOW', {
    internal: true,
    documentation:
      'The URLs of all gateways that share one address. The list must be the same on each gateway. If this is empty, a gateway that runs in a node uses the gateways of all nodes.',
  }),
  'gateway.secret': password(null, 'LOW', {
    internal: true,
    update: 'cluster-wide',
    documentation:
      'The secret that encrypts tickets. It must be the same for all gateways. Nodes generate a secret for their cluster. Changing the secret invalidates all tickets.',
  }),
  'schema.registry.listener': string('', 'HIGH', {
    valid: serviceListener,
    internal: true,
    documentation:
      'Where the schema registry answers, such as http://localhost:8081. Empty: nowhere.',
  }),
  'schema.registry.topic': string('_schemas', 'LOW', {
    internal: true,
    documentation: 'The topic in which schemas are stored.',
  }),
  'schema.registry.topic.replication.factor': int(3, 'LOW', {
    valid: atLeast(1),
    internal: true,
    documentation:
      'The replication factor of the topic in which schemas are stored. A cluster with fewer brokers uses all the brokers that it has.',
  }),
  'schema.registry.group.id': string('schema-registry', 'LOW', {
    internal: true,
    documentation: 'The group in which the registries that share a topic elect their leader.',
  }),
  'schema.registry.leader.eligibility': boolean(true, 'LOW', {
    internal: true,
    documentation: 'Whether this registry may become the leader.',
  }),
  'schema.registry.compatibility.level': string('BACKWARD', 'MEDIUM', {
    valid: oneOf(
      'NONE',
      ...['BACKWARD', 'FORWARD', 'FULL'].flatMap((each) => [each, `${each}_TRANSITIVE`]),
    ),
    internal: true,
    documentation: 'The compatibility level of subjects for which none was set.',
  }),
  'sql.listener': string('', 'HIGH', {
    valid: serviceListener,
    internal: true,
    documentation:
      "Where the SQL service answers, over HTTP and PostgreSQL's protocol, such as http://localhost:8432. " +
      'With https, both use TLS. Empty: nowhere.',
  }),
  'sql.queries.max': int(4, 'MEDIUM', {
    valid: atLeast(1),
    internal: true,
    documentation: 'How many SQL queries run at a time, each in a process of its own.',
  }),
  'sql.subscriptions.max': int(16, 'MEDIUM', {
    valid: atLeast(0),
    internal: true,
    documentation: 'How many SQL subscriptions run at a time, each in a process of its own.',
  }),
  'sql.query.timeout.ms': int(10 * 60_000, 'MEDIUM', {
    valid: atLeast(1),
    internal: true,
    documentation: 'An SQL query is cancelled after this time.',
  }),
  'sql.query.memory.bytes': long(1024 * MIB, 'MEDIUM', {
    valid: atLeast(32 * MIB),
    internal: true,
    documentation:
      'The memory that one SQL query may use for grouping, joins and sorting. A query that needs more spills to disk.',
  }),
  'sql.query.spill.bytes': long(10 * 1024 * MIB, 'MEDIUM', {
    valid: atLeast(0),
    internal: true,
    documentation: 'The disk space that one SQL query may spill into.',
  }),
  'sql.spill.directory': string('', 'LOW', {
    internal: true,
    documentation:
      "The directory to which SQL queries spill. If this is empty, the system's temporary directory is used.",
  }),
  'sql.views.worker.enable': boolean(true, 'MEDIUM', {
    internal: true,
    documentation:
      'Whether materialized views and streams run in this SQL service. If not, other services must run them.',
  }),
  'sql.views.state.directory': string('', 'MEDIUM', {
    internal: true,
    documentation:
      'The directory in which views keep their state. If this is empty, a node uses the path of its first log directory with the suffix -sql-views, and otherwise the service uses a temporary directory.',
  }),
  'sql.has.views': boolean(false, 'LOW', {
    internal: true,
    update: 'cluster-wide',
    documentation:
      'Written by nodes whose SQL service knows of views, so that the other nodes start their workers.',
  }),
} as const;

/** The ports without a settings file. Of several nodes on a machine, only the first has services. */
export const servicePorts = {
  'console.listener': 8080,
  'schema.registry.listener': 8081,
  'gateway.listener': 8082,
  'connect.listener': 8083,
  'sql.listener': 8432,
} as const;

export type ServiceListener = keyof typeof servicePorts;
