/** The contracts of the MQTT connectors. Mosquitto's own clients write and read. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Place, sinkContract, sourceContract, startRelay } from '@odradek/connect/testing';
import {
  lines,
  readJson,
  sinkNamed,
  sourceNamed,
  startConverters,
} from '@odradek/connectors/testing/contracts';
import { scoreContract } from '../../harness/contracts.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { run, runOrThrow } from '../../harness/programs/command.ts';
import type { Score } from '../../harness/suite.ts';

const NO_PLACE = 'an MQTT topic is only a name, with nothing behind it';

export async function checkMqttContracts(
  score: Score,
  port: string,
  log: () => string,
): Promise<void> {
  using relay = await startRelay(Number(port));
  await using registry = await startConverters();
  const stdinFile = join(temporaryFolder('mqtt'), 'rows');
  const flags = ({ name }: Place): string[] => [
    '-h',
    '127.0.0.1',
    '-p',
    port,
    '-q',
    '1',
    '-t',
    name,
  ];
  const session = (place: Place): string[] => [
    ...flags(place),
    '-c',
    '-i',
    `odradek-${place.name}`,
  ];
  // The broker keeps messages only for a session that has subscribed.
  const subscribe = async (place: Place) => {
    await runOrThrow('mosquitto_sub', [...session(place), '-E']);
    return { 'mqtt.server.uri': `mqtt://127.0.0.1:${relay.port}` };
  };
  const shared = {
    interrupt: relay.interrupt,
    describe: ({ name }: Place) =>
      log()
        .split('\n')
        .filter((line) => line.includes(` as odradek-${name} `)),
  };
  const source = sourceContract({
    ...shared,
    connector: sourceNamed('.MqttSourceConnector'),
    prepare: async (place) => ({
      ...(await subscribe(place)),
      'mqtt.topics': place.name,
      'mqtt.version': '5',
      topic: place.name,
      format: 'json',
    }),
    write(place, rows) {
      writeFileSync(stdinFile, lines(rows));
      // A trial has no session, and sees only what is retained.
      return runOrThrow('mosquitto_pub', [...flags(place), '-r', '-l'], { stdinFile });
    },
    exempt: { shorter: NO_PLACE, longer: NO_PLACE },
  });
  await scoreContract(score, 'MQTT source', source);
  const received: string[] = [];
  const sink = sinkContract({
    ...shared,
    connector: sinkNamed('.MqttSinkConnector'),
    converters: registry.converters,
    prepare(place) {
      received.length = 0;
      return subscribe(place);
    },
    async read(place) {
      // It ends with an error when its second is over.
      const { stdout } = await run('mosquitto_sub', [...session(place), '-W', '1']);
      received.push(...stdout.split('\n').filter(Boolean));
      return received.map(readJson);
    },
    exempt: { replaced: NO_PLACE },
  });
  await scoreContract(score, 'MQTT sink', sink);
}
