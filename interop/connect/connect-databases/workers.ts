/** Workers as processes: ours, or Java's with Debezium's plugins. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Properties } from '@odradek/connect';
import type { NodeKind } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { apacheClassPath, classPathOf } from '../../harness/programs/java.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { propertiesText } from '../../harness/programs/properties.ts';
import { needed, type ServerProcess, startProcess } from '../../harness/programs/servers.ts';
import { jarsOf } from '../../harness/programs/toolchains.ts';

export interface DatabaseWorker extends ServerProcess {
  readonly url: string;
  put(name: string, config: Properties): Promise<void>;
}

export async function startDatabaseWorker(
  kind: NodeKind,
  bootstrap: string,
  more: Properties = {},
): Promise<DatabaseWorker> {
  const folder = temporaryFolder(`${kind}-worker`);
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const json = 'org.apache.kafka.connect.json.JsonConverter';
  const properties = {
    'bootstrap.servers': bootstrap,
    listeners: url,
    'key.converter': json,
    'value.converter': json,
    'offset.storage.file.filename': join(folder, 'offsets'),
    ...more,
  };
  const call = async (path: string, request: RequestInit = {}): Promise<void> => {
    const response = await fetch(url + path, {
      ...request,
      headers: { 'content-type': 'application/json' },
    });
    assert.ok(response.ok, await response.text());
  };
  const command =
    kind === 'apache'
      ? await javaCommand(properties, folder)
      : [process.execPath, join(import.meta.dirname, 'worker-main.ts'), JSON.stringify(properties)];
  return {
    ...(await startProcess(command, folder, () => call('/health'))),
    url,
    put: (name, config) =>
      call(`/connectors/${name}/config`, { method: 'PUT', body: JSON.stringify(config) }),
  };
}

async function javaCommand(properties: Properties, folder: string): Promise<readonly string[]> {
  const jars = needed(await jarsOf(join(import.meta.dirname, 'debezium.xml'), 'debezium'));
  // On a plugin path, Debezium's copy of Jackson would clash with the worker's.
  const classPath = classPathOf(await apacheClassPath(), jars);
  const file = join(folder, 'worker.properties');
  writeFileSync(file, propertiesText({ ...properties, 'plugin.discovery': 'service_load' }));
  return [
    'java',
    '-Xms256M',
    '-Xmx2G',
    '-cp',
    classPath,
    'org.apache.kafka.connect.cli.ConnectStandalone',
    file,
  ];
}
