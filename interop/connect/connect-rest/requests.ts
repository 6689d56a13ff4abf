/** The requests that go to both workers, in order. They cover every route. */

export interface Request {
  readonly line: string;
  readonly body?: unknown;
  /** The part of the answer that must be equal; all by default. */
  view?(answer: never): unknown;
  /** Waits until the answer matches. */
  readonly until?: RegExp;
}

interface Validation {
  readonly name: string;
  readonly error_count: number;
  readonly configs: readonly {
    readonly definition: object;
    readonly value: { readonly errors: readonly string[] } | null;
  }[];
}

const SOURCE = 'org.apache.kafka.connect.file.FileStreamSourceConnector';
const SINK = 'org.apache.kafka.connect.file.FileStreamSinkConnector';
/** For answers whose text is each worker's own. */
const fields = (answer: object) => Object.keys(answer).sort();
const twice = (state: string) => new RegExp(`${state}.*${state}`);
const plain = (...lines: readonly string[]): Request[] => lines.map((line) => ({ line }));

export function requests(input: string, output: string): readonly Request[] {
  const source = { 'connector.class': SOURCE, file: input, topic: 'lines' };
  const sink = { 'connector.class': SINK, file: output, topics: 'lines' };
  return [...ofWorker(source), ...ofMissing(), ...ofSource(source), ...ofSink(sink)];
}

function ofWorker(source: object): readonly Request[] {
  const named = (pattern: RegExp) => (plugins: { class: string; type: string }[]) =>
    plugins
      .filter((each) => pattern.test(each.class))
      .sort((a, b) => (a.class + a.type).localeCompare(b.class + b.type));
  const verdict = ({ name, error_count, configs }: Validation) => [
    name,
    error_count,
    fields(configs[0]?.definition ?? {}),
    configs.flatMap(({ value }) =>
      value?.errors[0] ? [{ ...value, errors: value.errors[0] }] : [],
    ),
  ];
  const validate = 'PUT /connector-plugins/FileStreamSourceConnector/config/validate';
  return [
    { line: 'GET /', view: fields },
    ...plain(
      'GET /health',
      'GET /nothing',
      'DELETE /connectors',
      'GET /connectors',
      'GET /connector-plugins/Nothing/config',
      'GET /admin/loggers/nothing',
    ),
    { line: 'GET /connector-plugins', view: named(/FileStream/) },
    {
      line: 'GET /connector-plugins?connectorsOnly=false',
      view: named(/^org.apache.kafka.connect.(transforms|converters|json)/),
    },
    {
      line: 'GET /connector-plugins/FileStreamSink/config',
      view: ([first = {}]: object[]) => fields(first),
    },
    { line: validate, body: { ...source, name: 'a' }, view: verdict },
    { line: validate, body: source, view: verdict },
    { line: validate, body: { 'connector.class': SINK } },

    { line: 'PUT /admin/loggers/a.b', body: { level: 'DEBUG' } },
    { line: 'GET /admin/loggers/a.b', view: fields },
    { line: 'PUT /admin/loggers/a.b?scope=cluster', body: { level: 'TRACE' } },
    {
      line: 'GET /admin/loggers',
      until: /TRACE/,
      view: (all: Record<string, { level: string }>) => all['a.b']?.level,
    },
    { line: 'PUT /admin/loggers/a.b', body: { level: 'LOUD' } },
    { line: 'PUT /admin/loggers/a.b', body: {} },
  ];
}

function ofMissing(): readonly Request[] {
  const all = (method: string, ...paths: readonly string[]) =>
    plain(...paths.map((path) => `${method} /connectors/none${path}`));
  return [
    ...all('GET', '', '/config', '/status', '/tasks', '/tasks/0/status', '/offsets', '/topics'),
    ...all('PUT', '/pause', '/resume', '/stop', '/topics/reset', '/fence'),
    ...all('POST', '/restart', '/restart?includeTasks=true', '/tasks/0/restart'),
    ...all('DELETE', '', '/offsets'),
    { line: 'PATCH /connectors/none/config', body: {} },
    { line: 'POST /connectors/none/tasks', body: [] },
  ];
}

function ofSource(config: { readonly file: string }): readonly Request[] {
  const path = '/connectors/in';
  const running = { line: `GET ${path}/status`, until: twice('RUNNING') };
  // Ours also stores what identifies the file after a rotation.
  const positions = ({
    offsets,
  }: {
    offsets: { partition: object; offset: { position: number } }[];
  }) => offsets.map(({ partition, offset }) => [partition, offset.position]);
  return [
    { line: 'POST /connectors', body: { name: 'in', config } },
    running,
    { line: 'POST /connectors', body: { name: 'in', config } },
    { line: `PUT ${path}/config`, body: { ...config, name: 'other' } },
    { line: `GET ${path}/offsets`, until: /position/, view: positions },
    ...plain(
      ...['', '/config', '/tasks', '/tasks/0/status', '/tasks/1/status', '/topics'].map(
        (rest) => `GET ${path}${rest}`,
      ),
    ),
    ...plain(
      'GET /connectors',
      'GET /connectors?expand=status&expand=info',
      `PUT ${path}/topics/reset`,
      `DELETE ${path}/offsets`,
    ),
    ...plain(
      `POST ${path}/restart`,
      `POST ${path}/tasks/0/restart`,
      `POST ${path}/tasks/7/restart`,
    ),
    running,
    ...plain(
      `POST ${path}/restart?onlyFailed=true`,
      `POST ${path}/restart?includeTasks=true`,
      `PUT ${path}/pause`,
    ),
    { line: `GET ${path}/status`, until: twice('PAUSED') },
    { line: `PUT ${path}/resume` },
    running,
    { line: `PUT ${path}/stop` },
    { line: `GET ${path}/status`, until: /STOPPED.*\[\]/ },
    { line: `PUT ${path}/config`, body: { ...config, 'batch.size': 5 } },
    { line: `PATCH ${path}/config`, body: { 'batch.size': null, topic: 'other' } },
    { line: `PATCH ${path}/offsets`, body: { offsets: [] } },
    {
      line: `PATCH ${path}/offsets`,
      body: { offsets: [{ partition: { filename: config.file }, offset: { position: 2 } }] },
    },
    ...plain(
      `GET ${path}/offsets`,
      `DELETE ${path}/offsets`,
      `GET ${path}/offsets`,
      `DELETE ${path}`,
      `GET ${path}`,
    ),
  ];
}

function ofSink(config: object): readonly Request[] {
  const path = '/connectors/out%20%C3%A4';
  const partition = { kafka_topic: 'lines', kafka_partition: 0 };
  return [
    { line: `PUT ${path}/config`, body: { 'connector.class': SINK } },
    { line: `PUT ${path}/config`, body: { ...config, 'topics.regex': 'a' } },
    { line: `PUT ${path}/config`, body: { ...config, 'tasks.max': 'x' }, view: fields },
    {
      line: `PUT ${path}/config`,
      body: { ...config, transforms: 'a', 'transforms.a.type': 'Nothing' },
      view: fields,
    },
    { line: 'POST /connectors', body: { name: 'out ä', config, initial_state: 'STOPPED' } },
    { line: `GET ${path}/status`, until: /STOPPED/ },
    { line: `PATCH ${path}/offsets`, body: { offsets: [{ partition: { a: 1 }, offset: null }] } },
    {
      line: `PATCH ${path}/offsets`,
      body: { offsets: [{ partition, offset: { kafka_offset: 1 } }] },
    },
    ...plain(
      `GET ${path}/offsets`,
      `DELETE ${path}/offsets`,
      `GET ${path}/offsets`,
      `PUT ${path}/resume`,
    ),
    { line: `GET ${path}/offsets`, until: /"kafka_offset":2/ },
    ...plain(`GET ${path}/status`, `GET ${path}/tasks`, `DELETE ${path}`),
  ];
}
