/** What needs no real broker. `interop/` tests the connectors against Mosquitto. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import test from 'node:test';
import { exampleSink, exampleSource } from '../testing/examples.ts';
import { mayMatch, overlap } from './filters.ts';

test('filters match as a broker matches them', () => {
  const topics = ['a', 'a/b', 'a/b/c', 'b/b'];
  for (const [filter, expected] of Object.entries({
    'a/#': 'a a/b a/b/c',
    '+/b': 'a/b b/b',
    'a/+/#': 'a/b a/b/c',
    '$share/group/a': 'a',
    '$SYS/#': '',
  }))
    assert.equal(topics.filter((topic) => mayMatch(filter, topic)).join(' '), expected);
});

test('filters overlap if some topic matches both', () => {
  const others = ['a', 'a/#', '+/b', 'a/+/c', 'b/+', '#', '$SYS/#'];
  const overlapping = (filter: string) => others.filter((each) => overlap(filter, each)).join(' ');
  assert.equal(overlapping('a/+'), 'a/# +/b #');
  assert.equal(overlapping('a/#'), 'a a/# +/b a/+/c #');
});

test('settings that would leave the connection in plain text are refused', async () => {
  for (const [changes, message] of [
    [{ 'mqtt.server.uri': 'mqtt+ssl://127.0.0.1:1' }, /must begin with/],
    [{ 'ssl.ca.location': 'ca.pem' }, /TLS is not used/],
    [{ 'mqtt.password': 'x' }, /needs mqtt.username/],
    [{ 'mqtt.topics': 'a/#/b' }, /whole last level/],
    [{ 'mqtt.topics': 'a/#,a/+/t', 'mqtt.version': '5' }, /overlaps/],
  ] as const)
    await assert.rejects(
      exampleSource('mqtt#sensors', { 'mqtt.server.uri': 'mqtt://127.0.0.1:1', ...changes }),
      message,
    );
});

test('the sink falls back to 3.1.1 with a warning, unless it is told to use 5', async () => {
  const VERSION_AT = 8;
  await using server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .once('data', (hello) =>
        socket.write(Buffer.of(0x20, 2, 0, hello[VERSION_AT] === 4 ? 0 : 1)),
      ),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const uri = `mqtt://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await using sink = await exampleSink('mqtt#commands', { 'mqtt.server.uri': uri });
  assert.match(sink.logged.join(), /does not take MQTT 5/);
  await assert.rejects(sink.restart({ 'mqtt.version': '5' }), /mqtt.server.uri: the MQTT broker/);
});
