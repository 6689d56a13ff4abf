import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import test from 'node:test';
import { run } from '../testing/stage.ts';

const LIMIT = 200;
const program = `
  import { startBroker } from '${import.meta.resolve('@odradek/broker')}';
  const broker = await startBroker({ settings: { 'metrics.http.listener': 'http://127.0.0.1:0' } });
  console.log(broker.bootstrapServers, broker.metricsUrl);
`;

test('a node that turns clients away still answers scrapes and the doctor', async (t) => {
  if (process.platform !== 'linux') return;
  const script = `ulimit -n ${LIMIT}; exec "$0" --input-type=module -e "$1"`;
  const child = spawn('sh', ['-c', script, process.execPath, program]);
  t.after(() => child.kill('SIGKILL'));
  const [line] = await once(createInterface(child.stdout), 'line');
  const [servers = '', metricsUrl = ''] = String(line).split(' ');
  const { hostname, port } = new URL(`kafka://${servers}`);
  const leaked = Array.from({ length: LIMIT }, () => connect(Number(port), hostname).resume());
  await Promise.any(leaked.map((socket) => once(socket, 'close')));

  const { out } = await run(`doctor --bootstrap-server ${servers}`);
  assert.match(out, /near its limit of open files/);
  assert.match(
    await (await fetch(metricsUrl)).text(),
    /^odradek_connections_turned_away_total [1-9]/m,
  );
  assert.equal((await fetch(new URL('/readyz', metricsUrl))).status, 200);
});
