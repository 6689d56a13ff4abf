/** The files of a new plugin project. `name` is in kebab-case. */

const API = '@odradek/connect';
const EXPORT = 'export const connector';

export function projectFiles(name: string, type: 'source' | 'sink'): ReadonlyMap<string, string> {
  const manifest = {
    name,
    version: '0.1.0',
    type: 'module',
    exports: './connector.ts',
    scripts: { test: 'node --test' },
    devDependencies: { [API]: '^0.5.0' },
  };
  const { code, test, properties } = type === 'source' ? source(name) : sink(name);
  return new Map([
    ['package.json', `${JSON.stringify(manifest, null, 2)}\n`],
    ['connector.ts', code],
    ['connector.test.ts', test],
    [
      'example.properties',
      `name=${name}\nconnector.class=${name}\nvalue.converter.schemas.enable=false\n${properties}\n`,
    ],
    ['.gitignore', 'node_modules\n'],
  ]);
}

function imports(...lines: readonly (readonly [names: string, module: string])[]): string {
  return lines.map(([names, module]) => `import ${names} from '${module}';`).join('\n');
}

function testImports(harness: string): string {
  return imports(
    ['assert', 'node:assert/strict'],
    ['{ test }', 'node:test'],
    [`{ ${harness} }`, `${API}/testing`],
    ['{ connector }', './connector.ts'],
  );
}

const source = (name: string) => ({
  properties: 'topic=numbers',
  code: `${imports(['{ setTimeout }', 'node:timers/promises'], ['{ setting, sourceConnector }', API])}

${EXPORT} = sourceConnector({
  name: '${name}',
  summary: 'Counts.',
  settings: {
    topic: setting.string('The topic to write to.'),
    'interval.ms': setting.positive('The pause between records.', 100),
  },
  async *read({ config, signal, offsetOf }) {
    const sourcePartition = { counter: config.topic };
    const stored = await offsetOf(sourcePartition);
    for (let count = Number(stored?.['count'] ?? 0) + 1; ; count++) {
      yield [{ topic: config.topic, value: { count }, sourcePartition, sourceOffset: { count } }];
      await setTimeout(config['interval.ms'], undefined, { signal });
    }
  },
});
`,
  test: `${testImports('testSource')}

test('goes on after a restart', async () => {
  await using source = await testSource(connector, { topic: 'numbers', 'interval.ms': '1' });
  await source.take(2);
  source.commit();
  await source.restart();
  const [record] = await source.take(1);
  assert.deepEqual(record?.value, { count: 3 });
});
`,
});

const sink = (name: string) => ({
  properties: 'topics=numbers',
  code: `${imports(['{ DataError, setting, sinkConnector }', API])}

${EXPORT} = sinkConnector({
  name: '${name}',
  summary: 'Writes values to the log of the worker.',
  settings: { prefix: setting.string('What each line begins with.', 'got') },
  open: ({ config, log, reject }) => ({
    write(records) {
      for (const record of records) {
        if (record.value === null) reject(record, new DataError('the record has no value'));
        else log.info(config.prefix + ' ' + JSON.stringify(record.value));
      }
    },
  }),
});
`,
  test: `${testImports('testSink')}

test('writes values and rejects tombstones', async () => {
  await using sink = await testSink(connector, { topics: 'numbers', 'errors.tolerance': 'all' });
  await sink.write([{ value: 1 }, { value: null }]);
  assert.deepEqual(sink.logged, ['INFO got 1']);
  assert.equal(sink.rejected.length, 1);
});
`,
});
