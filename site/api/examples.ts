/**
 * The examples of the API reference. None is written here: each is a program of the manual, or a file
 * that `odradek connect new` writes. `interop/distribution/site/examples.test.ts` says which tests run them.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectFiles } from '../../packages/cli/src/connect/templates.ts';
import { root } from '../../scripts/run.ts';
import { anchorOf } from '../../scripts/site/markdown.ts';

export interface Example {
  readonly code: string;
  /** The page that explains it, from the repository's root, with an anchor. */
  readonly guide: string;
}

const client = 'docs/client/README.md';
const streams = 'docs/streams/README.md';
const recipes = 'docs/streams/recipes.md';
const operations = fromPage('docs/client/operations.md', 'Operations');
const registrySerdes = fromPage('docs/schemas/serdes.md', 'Registry serdes');

/** By entry, and by the name that it exports. These are also the main entries of the sidebar. */
export const examples: Readonly<Record<string, Readonly<Record<string, Example>>>> = {
  '@odradek/client': {
    Client: fromPage(client, 'The client'),
    Producer: fromPage(client, 'Producing'),
    Consumer: fromPage(client, 'Consuming'),
    ShareConsumer: fromPage('docs/client/share-groups.md', 'Share consumers'),
    Admin: fromPage('docs/client/admin.md', 'Groups'),
    serdes: fromPage('docs/client/serdes.md', 'Validating with a schema'),
  },
  '@odradek/client/schema-registry': {
    RegistryClient: registrySerdes,
    RegistrySerde: registrySerdes,
  },
  '@odradek/client/jobs': { Queue: fromPage('docs/client/jobs.md', 'Testing') },
  '@odradek/client/kafkajs': {
    Kafka: fromPage('docs/client/from-kafkajs.md', 'Migrating from KafkaJS'),
  },
  '@odradek/client/opentelemetry': {
    withOpenTelemetry: fromPage('docs/client/opentelemetry.md', 'OpenTelemetry'),
  },
  '@odradek/streams': {
    StreamsBuilder: fromPage('packages/streams/README.md', '@odradek/streams'),
    KStream: fromPage(recipes, 'Enrichment from a table'),
    KTable: fromPage(recipes, 'A view over two tables'),
    KafkaStreams: fromPage(streams, 'A first application'),
    TopologyTestDriver: fromPage(streams, 'Testing without a broker'),
    pattern: fromPage('docs/streams/patterns.md', 'Patterns'),
  },
  '@odradek/streams/http': { serveQueries: fromPage('docs/streams/queries.md', 'Over HTTP') },
  '@odradek/connect': {
    sourceConnector: fromProject('source', 'connector.ts', 'sources'),
    sinkConnector: fromProject('sink', 'connector.ts', 'sinks'),
    transform: fromPage('docs/connect/plugins.md', 'Transforms, predicates and converters'),
  },
  '@odradek/connect/testing': {
    testSource: fromProject('source', 'connector.test.ts', 'tests'),
    testSink: fromProject('sink', 'connector.test.ts', 'tests'),
  },
  '@odradek/schemas': { loadFormat: fromPage('packages/schemas/README.md', '@odradek/schemas') },
  '@odradek/operations': { planApply: operations, takeBackup: operations, planRestore: operations },
  '@odradek/broker': { startBroker: fromPage('packages/broker/README.md', '@odradek/broker') },
  '@odradek/server': { startServer: fromPage('packages/server/README.md', '@odradek/server') },
};

/** The first program below a heading. */
function fromPage(page: string, heading: string): Example {
  const section = readFileSync(join(root, page), 'utf8')
    .split(/^#+ /m)
    .find((each) => each.startsWith(`${heading}\n`));
  const code = /^```ts\n(.*?)^```$/ms.exec(section ?? '')?.[1];
  if (code === undefined)
    throw new Error(`${page} has no program below "${heading}": correct site/api/examples.ts`);
  return { code, guide: `${page}#${anchorOf(heading)}` };
}

function fromProject(type: 'source' | 'sink', file: string, anchor: string): Example {
  const code = projectFiles(type === 'source' ? 'counter' : 'logger', type).get(file);
  if (code === undefined)
    throw new Error(`a new connector has no ${file}: correct site/api/examples.ts`);
  return { code, guide: `docs/connect/plugins.md#${anchor}` };
}
