import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ExampleError, runExample } from '@odradek/example-runner';
import { generate, MINUTE_COUNT } from './data.ts';
import { readReports, readZones } from './file.ts';
import { openPage, throughHttp } from './http.ts';
import { events, shipments } from './topology.ts';

const output = { topics: 'fleet.events', ...events };

await runExample({
  name: 'fleet',
  sources: import.meta.dirname,
  topics: {
    'fleet.positions': {},
    'fleet.shipments': { 'cleanup.policy': 'compact' },
    // Events have the times of their positions, which may be old in a file.
    [output.topics]: { 'retention.ms': '-1' },
  },
  options: {
    file: 'CSV with the columns vehicle (or MMSI), time, latitude and longitude',
    zones: 'CSV with the columns name, latitude, longitude and radius_km, for --file',
    mqtt: 'URL of an MQTT broker to send the positions through, such as mqtt://localhost:1883',
  },
  read({ file, zones }) {
    if (file === undefined && zones !== undefined) throw new ExampleError('--zones needs --file');
    if (file === undefined) return { ...generate(Date.now() - MINUTE_COUNT * 60_000), zones };
    const own = zones === undefined ? undefined : readZones(zones);
    return { reports: readReports(file), loads: [], planted: undefined, zones: own };
  },
  async play(run, { reports, loads, planted, zones }) {
    const [startMs = 0, endMs = 0] = [reports[0]?.timeMs, reports.at(-1)?.timeMs];
    const zonesFile = join(run.directory, 'zones.json');
    if (zones !== undefined) writeFileSync(zonesFile, JSON.stringify(zones));

    const office = run.client.producer(shipments);
    for (const [key, value] of loads)
      await office.send({ topic: 'fleet.shipments', key, value, timestamp: startMs - 1 });
    run.start('app.ts', zones === undefined ? {} : { ZONES: zonesFile });
    run.show(run.follow(output), ({ key, value }) => `${key} ${value?.type} ${value?.detail}`);
    const gateway = await openPage(run);
    const { mqtt } = run.options;
    const { send, flush } =
      mqtt === undefined
        ? throughHttp(gateway)
        : await (await import('./mqtt.ts')).throughMqtt(run, mqtt);
    await run.feed(reports, send);
    await flush();
    await run.advanceTime('fleet.positions', endMs);

    await run.caughtUp('fleet-example', ['fleet.positions']);
    const found = async () =>
      (await run.read(output))
        .map(({ key, value }) => `${key} ${value?.type} ${value?.detail}`)
        .sort();
    if (planted === undefined)
      run.say(`${reports.length} positions gave ${(await found()).length} events`);
    else await run.expect(`the events are the ${planted.length} planted ones`, found, planted);
  },
});
