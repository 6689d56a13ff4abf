import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import type { World } from '@odradek/world';
import type { Marker } from './marker-writer.ts';
import { RemoteMarkers } from './remote-markers.ts';
import { RemoteShareState } from './remote-share-state.ts';
import { type PartitionsAnswer, RemoteVerification } from './remote-verification.ts';
import { FakePeers } from './testing/fake-peers.ts';

/** A clock whose turns end when the test says so. */
function turns(): { readonly world: World; end(): void } {
  let tasks: (() => void)[] = [];
  const clock = { atEndOfTurn: (task: () => void) => tasks.push(task) };
  return {
    world: { clock } as unknown as World,
    end: () => {
      const due = tasks;
      tasks = [];
      for (const task of due) task();
    },
  };
}

const timeoutMs = (): number => 1000;
const marker = (producerId: number, producerEpoch = 0): Marker => ({
  producerId,
  producerEpoch,
  coordinatorEpoch: 3,
  outcome: 'commit',
  transactionVersion: 2,
});

suite('markers for another node', () => {
  const make = () => {
    const turn = turns();
    const peers = new FakePeers();
    const markers = new RemoteMarkers(turn.world, peers, timeoutMs);
    const errors: [string, number][] = [];
    const write = (topic: string, partition: number, of: Marker): void =>
      markers.to(7).write(topic, partition, of, (error) => {
        errors.push([`${of.producerId}/${topic}/${partition}`, error]);
      });
    return { turn, peers, markers, errors, write };
  };

  test('fail at once when the node no longer leads their partitions, and only once', () => {
    const { turn, peers, markers, errors, write } = make();
    write('a', 0, marker(1));
    write('a', 1, marker(1));
    turn.end();
    write('a', 0, marker(2));
    markers.follow((_, partition) => (partition === 0 ? 8 : 7));
    assert.deepEqual(errors.splice(0), [['2/a/0', errorCode.NETWORK_EXCEPTION]]);
    markers.follow(() => 8);
    peers.next().answer({ markers: [] });
    assert.deepEqual(errors, [
      ['1/a/0', errorCode.NETWORK_EXCEPTION],
      ['1/a/1', errorCode.NETWORK_EXCEPTION],
    ]);
  });

  test('are sent in one request for each turn, with an outcome for each', () => {
    const { turn, peers, errors, write } = make();
    write('a', 0, marker(1));
    write('a', 1, marker(1));
    write('b', 0, marker(2));
    assert.equal(peers.asked.length, 0);
    turn.end();
    const asked = peers.next();
    assert.equal(asked.nodeId, 7);
    const common = { producerEpoch: 0, coordinatorEpoch: 3, transactionVersion: 2 };
    assert.deepEqual(asked.body, {
      markers: [
        {
          producerId: 1,
          ...common,
          transactionResult: true,
          topics: [{ name: 'a', partitionIndexes: [0, 1] }],
        },
        {
          producerId: 2,
          ...common,
          transactionResult: true,
          topics: [{ name: 'b', partitionIndexes: [0] }],
        },
      ],
    });
    const partition = (partitionIndex: number, code: number) => ({
      partitionIndex,
      errorCode: code,
    });
    const moved = errorCode.NOT_LEADER_OR_FOLLOWER;
    asked.answer({
      markers: [
        { producerId: 2, topics: [{ name: 'b', partitions: [partition(0, moved)] }] },
        { producerId: 1, topics: [{ name: 'a', partitions: [partition(0, 0)] }] },
      ],
    });
    assert.deepEqual(errors, [
      ['1/a/0', errorCode.NONE],
      ['1/a/1', errorCode.UNKNOWN_SERVER_ERROR],
      ['2/b/0', moved],
    ]);
  });

  test('are collected while a request is in flight', () => {
    const { turn, peers, errors, write } = make();
    write('a', 0, marker(1));
    turn.end();
    write('a', 1, marker(2));
    write('a', 2, marker(3));
    turn.end();
    assert.equal(peers.asked.length, 1);
    peers.next().fail('closed');
    assert.deepEqual(errors, [['1/a/0', errorCode.NETWORK_EXCEPTION]]);
    assert.equal(peers.asked.length, 1);
    const { markers } = peers.next().body as { readonly markers: readonly unknown[] };
    assert.equal(markers.length, 2);
  });

  test('wait for each other if they differ but have the same producer', () => {
    const { turn, peers, write } = make();
    write('a', 0, marker(1, 4));
    write('a', 0, marker(1, 5));
    turn.end();
    const first = peers.next();
    assert.equal(peers.asked.length, 0);
    const told = { partitionIndex: 0, errorCode: 0 };
    first.answer({ markers: [{ producerId: 1, topics: [{ name: 'a', partitions: [told] }] }] });
    const { markers } = peers.next().body as {
      readonly markers: readonly { readonly producerEpoch: number }[];
    };
    assert.deepEqual(
      markers.map(({ producerEpoch }) => producerEpoch),
      [5],
    );
  });
});

suite('questions to another transaction coordinator', () => {
  const make = () => {
    const turn = turns();
    const peers = new FakePeers();
    const remote = new RemoteVerification(turn.world, peers, timeoutMs);
    const answers = new Map<string, PartitionsAnswer>();
    const ask = (transactionalId: string, verifyOnly: boolean): void => {
      const partitions = new Map([['a', [0, 1]]]);
      const question = { transactionalId, producerId: 1, producerEpoch: 2, partitions, verifyOnly };
      remote.ask(7, question, (answer) => answers.set(transactionalId, answer));
    };
    return { turn, peers, answers, ask };
  };

  test('are sent together and answered one by one', () => {
    const { turn, peers, answers, ask } = make();
    ask('x', true);
    ask('y', false);
    turn.end();
    const asked = peers.next();
    const common = { producerId: 1, producerEpoch: 2, topics: [{ name: 'a', partitions: [0, 1] }] };
    assert.deepEqual(asked.body, {
      transactions: [
        { transactionalId: 'x', verifyOnly: true, ...common },
        { transactionalId: 'y', verifyOnly: false, ...common },
      ],
    });
    const invalid = errorCode.INVALID_TXN_STATE;
    asked.answer({
      errorCode: 0,
      resultsByTransaction: [
        {
          transactionalId: 'x',
          topicResults: [
            {
              name: 'a',
              resultsByPartition: [
                { partitionIndex: 0, partitionErrorCode: 0 },
                { partitionIndex: 1, partitionErrorCode: invalid },
              ],
            },
          ],
        },
      ],
    });
    const x = answers.get('x');
    assert.ok(typeof x === 'function');
    assert.deepEqual([x('a', 0), x('a', 1)], [errorCode.NONE, invalid]);
    assert.equal(answers.get('y'), errorCode.UNKNOWN_SERVER_ERROR);
  });

  test('fail with the errors of Kafka', () => {
    const { turn, peers, answers, ask } = make();
    const fails = (end: (asked: ReturnType<FakePeers['next']>) => void): unknown => {
      ask('x', true);
      turn.end();
      end(peers.next());
      return answers.get('x');
    };
    assert.equal(
      fails((asked) => asked.fail('timed out')),
      errorCode.NETWORK_EXCEPTION,
    );
    assert.equal(
      fails((asked) => asked.fail('unsupported')),
      errorCode.NONE,
    );
    const refused = { errorCode: errorCode.CLUSTER_AUTHORIZATION_FAILED, resultsByTransaction: [] };
    assert.equal(
      fails((asked) => asked.answer(refused)),
      errorCode.INVALID_TXN_STATE,
    );
  });
});

suite('share state on another coordinator', () => {
  const key = { groupId: 'g', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 3 };

  test('is accessed with Kafka’s requests', () => {
    const peers = new FakePeers();
    const state = new RemoteShareState(peers, 7, 1000);
    let outcome: unknown;
    state.read(key, 5, (found) => {
      outcome = found;
    });
    const asked = peers.next();
    assert.deepEqual(asked.body, {
      groupId: 'g',
      topics: [{ topicId: key.topicId, partitions: [{ partition: 3, leaderEpoch: 5 }] }],
    });
    const found = {
      partition: 3,
      errorCode: 0,
      errorMessage: null,
      stateEpoch: 2,
      startOffset: 40,
      stateBatches: [],
    };
    asked.answer({ results: [{ topicId: key.topicId, partitions: [found] }] });
    assert.deepEqual(outcome, found);
  });

  test('is unavailable if the node cannot be reached', () => {
    const peers = new FakePeers();
    const state = new RemoteShareState(peers, 7, 1000);
    const codes: number[] = [];
    const note = ({ errorCode: code }: { readonly errorCode: number }): void => {
      codes.push(code);
    };
    state.initialize(key, { stateEpoch: 1, startOffset: -1 }, note);
    state.delete(key, note);
    state.readSummary(key, note);
    const epochs = { stateEpoch: 1, leaderEpoch: 1 };
    state.write(
      key,
      () => ({ ...epochs, startOffset: 0, deliveryCompleteCount: 0, stateBatches: [] }),
      note,
    );
    while (peers.asked.length > 0) peers.next().fail('not connected');
    assert.deepEqual(
      codes,
      Array.from({ length: 4 }, () => errorCode.COORDINATOR_NOT_AVAILABLE),
    );
  });
});
