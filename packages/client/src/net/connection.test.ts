import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as wire from '@odradek/wire/definitions';
import {
  ClosedError,
  ConnectionError,
  ProtocolError,
  TimeoutError,
  UnsupportedError,
} from '../errors/errors.ts';
import { HOST, PORT, play, type ScriptedContext } from '../testing/scripted-broker.ts';
import { call } from './call.ts';
import * as calls from './calls.ts';
import type { BrokerConnection } from './connection.ts';
import type { RequestObserver } from './observer.ts';
import { openConnection } from './open.ts';
import { Pool } from './pool.ts';

const options = { clientId: 'me', connectTimeoutMs: 1000, responseBytesMax: 1 << 20 };
const address = { host: HOST, port: PORT };

const open = ({ world }: ScriptedContext): Promise<BrokerConnection> =>
  openConnection(world, address, options);

const askCluster = (connection: BrokerConnection, signal?: AbortSignal): Promise<unknown> =>
  connection.ask(
    wire.describeCluster,
    connection.versionOf(wire.describeCluster),
    {},
    { timeoutMs: 500, signal },
  );

suite('a connection', () => {
  test('uses the highest version that both sides support', () =>
    play(async (context) => {
      context.broker.versionMax.set(wire.metadata.request.apiKey, 11);
      const connection = await open(context);
      assert.equal(connection.versionOf(wire.metadata), 11);
      assert.equal(
        connection.versionOf(calls.findCoordinator),
        calls.findCoordinator.stable.highest,
      );
      assert.throws(() => connection.versionOf(calls.produce), UnsupportedError);
      assert.equal(connection.offers(calls.produce), false);
      const older = call(wire.metadata.request, wire.metadata.response, { highest: 9 });
      assert.equal(connection.versionOf(older), 9);
    }));

  test('falls back if the broker does not support our version of ApiVersions', () =>
    play(async (context) => {
      context.broker.versionMax.set(wire.apiVersions.request.apiKey, 2);
      const connection = await open(context);
      assert.equal(connection.isOpen, true);
      assert.deepEqual(
        context.broker.asked.map(({ version }) => version),
        [4, 2],
      );
    }));

  test('sends requests without waiting, and matches answers in order', () =>
    play(async (context) => {
      let count = 0;
      context.broker.on(wire.describeCluster.request, wire.describeCluster.response, () => {
        count += 1;
        return { clusterId: `${count}`, controllerId: count };
      });
      const connection = await open(context);
      const answers = [askCluster(connection), askCluster(connection), askCluster(connection)];
      assert.equal(connection.inFlight, 3);
      const ids = (await Promise.all(answers)).map((answer) =>
        Reflect.get(answer as object, 'clusterId'),
      );
      assert.deepEqual(ids, ['1', '2', '3']);
      assert.equal(connection.inFlight, 0);
      assert.equal(context.broker.asked.at(-1)?.clientId, 'me');
    }));

  test('fails with all of its requests if an answer is late', () =>
    play(async (context) => {
      context.broker.on(
        wire.describeCluster.request,
        wire.describeCluster.response,
        () => 'silence',
      );
      const connection = await open(context);
      const startMs = context.world.clock.monotonicMs();
      const outcomes = await Promise.allSettled([askCluster(connection), askCluster(connection)]);
      for (const outcome of outcomes) {
        assert.ok(outcome.status === 'rejected' && outcome.reason instanceof TimeoutError);
      }
      assert.equal(connection.isOpen, false);
      assert.ok(context.world.clock.monotonicMs() - startMs < 1000);
      await assert.rejects(askCluster(connection), TimeoutError);
    }));

  test('reports each request and its result to an observer', () =>
    play(async (context) => {
      const seen: string[] = [];
      const observer: RequestObserver = {
        onSent: ({ api, version }) => seen.push(`${api} ${version}`),
        onDone: ({ api, broker }, { outcome, size }) =>
          seen.push(`${api} at ${broker}: ${outcome}, ${size > 0 ? 'something' : 'nothing'}`),
      };
      context.broker.on(
        wire.describeCluster.request,
        wire.describeCluster.response,
        () => 'silence',
      );
      const connection = await openConnection(context.world, address, { ...options, observer });
      await assert.rejects(askCluster(connection), TimeoutError);
      const version = connection.versionOf(wire.describeCluster);
      assert.deepEqual(seen, [
        'ApiVersions 4',
        `ApiVersions at ${HOST}:${PORT}: answered, something`,
        `DescribeCluster ${version}`,
        `DescribeCluster at ${HOST}:${PORT}: late, nothing`,
      ]);
    }));

  test('rejects all pending requests when it breaks', () =>
    play(async (context) => {
      context.broker.on(wire.describeCluster.request, wire.describeCluster.response, () => 'close');
      const connection = await open(context);
      let ended = 0;
      connection.onClosed(() => {
        ended += 1;
      });
      await assert.rejects(askCluster(connection), ConnectionError);
      assert.equal(ended, 1);
    }));

  test('ignores the answer to an aborted request', () =>
    play(async (context) => {
      context.broker.on(wire.describeCluster.request, wire.describeCluster.response, () => ({
        clusterId: 'c',
      }));
      const connection = await open(context);
      const abort = new AbortController();
      const aborted = askCluster(connection, abort.signal);
      const next = askCluster(connection);
      abort.abort(new Error('enough'));
      await assert.rejects(aborted, /enough/);
      assert.equal(Reflect.get((await next) as object, 'clusterId'), 'c');
      assert.equal(connection.isOpen, true);
    }));

  test('closes if the other side sends unexpected or invalid data', () =>
    play(async (context) => {
      context.broker.on(wire.describeCluster.request, wire.describeCluster.response, (_, asked) => {
        // A frame whose correlation id belongs to no request.
        asked.connection.write([Buffer.from([0, 0, 0, 6, 0x7f, 0, 0, 0, 1, 2])]);
        return 'silence';
      });
      const connection = await open(context);
      await assert.rejects(askCluster(connection), ProtocolError);
      assert.equal(connection.isOpen, false);
    }));

  test('is given up when its pool closes before the broker has answered', () =>
    play(async ({ world, broker }) => {
      broker.on(wire.apiVersions.request, wire.apiVersions.response, () => 'silence');
      const pool = new Pool(world, options);
      const startMs = world.clock.monotonicMs();
      world.clock.after(100, () => pool.close());
      await assert.rejects(pool.connection(address, 'any'), ClosedError);
      assert.ok(world.clock.monotonicMs() - startMs < options.connectTimeoutMs);
    }));

  test('fails if nothing listens at the address', () =>
    play(async ({ world }) => {
      const nowhere = { host: HOST, port: 1 };
      await assert.rejects(openConnection(world, nowhere, options), ConnectionError);
    }));
});
