import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { isBrokerError, UsageError } from '../errors/errors.ts';
import {
  join,
  prepared,
  produce,
  remainingRecords,
  setGroup,
  take,
  textOf,
} from '../testing/share-group.ts';
import { playWithBroker } from '../testing/simulated-broker.ts';
import type { AcknowledgementResult } from './results.ts';

suite('a share consumer', () => {
  test('gives each record to one member, which accepts it by requesting the next', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context, 3);
      const values = await produce(client, 300, 3);
      const seen: string[] = [];
      const members = [1, 2, 3].map(() => join(client, { fetchRecordsMax: 10 }));
      const reading = members.map(async (member) => {
        for await (const record of member) {
          assert.equal(record.deliveryCount, 1);
          seen.push(textOf(record));
          await context.world.clock.sleep(1);
        }
      });
      await context.world.clock.sleep(30_000);
      assert.deepEqual(
        seen.toSorted((a, b) => Number(a) - Number(b)),
        values,
      );
      await Promise.all(members.map((member) => member.close()));
      await Promise.all(reading);
      assert.deepEqual(await remainingRecords(client), []);
    }));

  test('releases unaccepted records when it is closed', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await produce(client, 5);
      const consumer = join(client);
      await take(consumer, 3);
      await consumer.close();
      assert.deepEqual(await remainingRecords(client), ['2 ×2', '3 ×1', '4 ×1']);
    }));

  test('accepts the last record too after commit()', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await produce(client, 5);
      const consumer = join(client);
      await take(consumer, 3);
      await consumer.commit();
      assert.deepEqual((await take(consumer, 1)).map(textOf), ['3']);
      await consumer.close();
      assert.deepEqual(await remainingRecords(client), ['3 ×2', '4 ×1']);
    }));

  test('releases, rejects and accepts single records', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await produce(client, 6);
      const results: AcknowledgementResult[] = [];
      const consumer = join(client, { onAcknowledged: (result) => results.push(result) });
      const seen: string[] = [];
      for await (const record of consumer) {
        const value = textOf(record);
        seen.push(`${value} ×${record.deliveryCount}`);
        if (value === '1' && record.deliveryCount < 3) record.release();
        if (value === '4') record.reject();
        if (seen.length === 8) break;
      }
      await consumer.commit();
      assert.deepEqual(seen, ['0 ×1', '1 ×1', '2 ×1', '3 ×1', '4 ×1', '5 ×1', '1 ×2', '1 ×3']);
      const said = results.flatMap(({ ranges, error }) =>
        ranges.map(({ type, firstOffset, lastOffset }) => [type, firstOffset, lastOffset, error]),
      );
      assert.deepEqual(said, [
        ['accept', 0, 0, undefined],
        ['release', 1, 1, undefined],
        ['accept', 2, 3, undefined],
        ['reject', 4, 4, undefined],
        ['accept', 5, 5, undefined],
        ['release', 1, 1, undefined],
        ['accept', 1, 1, undefined],
      ]);
      await consumer.close();
      assert.deepEqual(await remainingRecords(client), []);
    }));

  test('allows processing outside of the loop with explicit acknowledgement', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await produce(client, 20);
      const consumer = join(client, { acknowledgement: 'explicit' });
      const jobs: Promise<void>[] = [];
      for await (const record of consumer) {
        jobs.push(
          context.world.clock.sleep(1000 + 100 * (20 - jobs.length)).then(() => {
            if (record.offset === 7 && record.deliveryCount === 1) record.release();
            else record.accept();
          }),
        );
        if (jobs.length === 21) break;
      }
      await Promise.all(jobs);
      await consumer.commit();
      await consumer.close();
      assert.deepEqual(await remainingRecords(client), []);
    }));

  test('reports an expired lock', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await setGroup(client, 'share.record.lock.duration.ms', '15000');
      await produce(client, 3);
      const consumer = join(client, { acknowledgement: 'explicit' });
      const [first] = await take(consumer, 1);
      assert.equal(consumer.lockDurationMs, 15_000);
      await context.world.clock.sleep(40_000);
      first?.accept();
      const late = consumer.commit();
      await assert.rejects(late, (error) => isBrokerError(error, 'INVALID_RECORD_STATE'));
      // Buffered records are still locked; the first one is delivered again to the only member.
      const rest = await take(consumer, 3);
      assert.deepEqual(
        rest.map(({ offset, deliveryCount }) => [offset, deliveryCount]),
        [
          [1, 1],
          [2, 1],
          [0, 2],
        ],
      );
      for (const record of rest) record.accept();
      assert.throws(() => rest[0]?.release(), UsageError);
      await consumer.close();
      assert.deepEqual(await remainingRecords(client), []);
    }));

  test('keeps a record while its lock is renewed', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await setGroup(client, 'share.record.lock.duration.ms', '15000');
      await produce(client, 2);
      const consumer = join(client);
      const [record] = await take(consumer, 1);
      for (let time = 0; time < 5; time++) {
        await context.world.clock.sleep(10_000);
        await record?.renew();
      }
      await consumer.commit();
      await consumer.close();
      assert.deepEqual(await remainingRecords(client), ['1 ×1']);
    }));

  test('keeps buffered records for a slow reader', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await setGroup(client, 'share.record.lock.duration.ms', '15000');
      const values = await produce(client, 200);
      const consumer = join(client);
      const seen: string[] = [];
      for await (const record of consumer) {
        assert.equal(record.deliveryCount, 1);
        seen.push(textOf(record));
        await context.world.clock.sleep(1000);
        if (seen.length === 200) break;
      }
      assert.deepEqual(seen, values);
      await consumer.commit();
      await consumer.close();
      assert.deepEqual(await remainingRecords(client), []);
    }));

  test('returns records late rather than never if locks cannot be renewed', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await setGroup(client, 'share.record.lock.duration.ms', '15000');
      await setGroup(client, 'share.renew.acknowledge.enable', 'false');
      const values = await produce(client, 50);
      const seen: string[] = [];
      await using consumer = join(client);
      for await (const record of consumer) {
        seen.push(textOf(record));
        await context.world.clock.sleep(1000);
        if (seen.length === 50) break;
      }
      assert.deepEqual(seen, values);
    }));

  test('never has more records than its limit', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await produce(client, 20);
      const options = { acquireMode: 'record_limit', fetchRecordsMax: 1 } as const;
      const [a, b] = [join(client, options), join(client, options)];
      const mine = await take(a, 1);
      const others = await take(b, 19);
      assert.equal(new Set([...mine, ...others].map(textOf)).size, 20);
      await Promise.all([a.close(), b.close()]);
    }));

  test('returns batches, and accepts them as a whole', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      const values = await produce(client, 1000);
      await using consumer = join(client);
      const seen: string[] = [];
      for await (const batch of consumer.batches()) {
        if (seen.length === 0) for (const record of batch) if (record.offset === 5) record.reject();
        batch.forEach(({ value }, deliveryCount) => {
          assert.equal(deliveryCount, 1);
          seen.push(value?.toString() ?? '');
        });
        if (seen.length >= 1000) break;
      }
      assert.deepEqual(seen, values);
      await consumer.commit();
      assert.deepEqual(await remainingRecords(client), []);
    }));

  test('continues after the broker was killed', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await produce(client, 10);
      await using consumer = join(client);
      const before = await take(consumer, 5);
      await consumer.commit();
      await context.restart(3000);
      const after = await take(consumer, 5);
      const values = [...before, ...after].map(textOf);
      assert.deepEqual(values, ['0', '1', '2', '3', '4', '5', '6', '7', '8', '9']);
    }));

  test('skips control records, and acknowledges their offsets', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      const producer = client.producer({ transactionalId: 'x' });
      for (const value of ['a', 'b', 'c']) {
        await producer.transaction(async () => {
          await producer.send({ topic: 't', value });
        });
      }
      const consumer = join(client);
      assert.deepEqual((await take(consumer, 3)).map(textOf), ['a', 'b', 'c']);
      await consumer.commit();
      assert.deepEqual(await consumer.poll({ timeoutMs: 2000 }), []);
      await consumer.close();
      assert.deepEqual(await remainingRecords(client), []);
      // The offsets of markers are between the records, and must be acknowledged as well.
      const [end] = await client.admin().listOffsets([{ topic: 't', partition: 0, timestamp: -1 }]);
      assert.equal(end?.offset, 6);
    }));

  test('gets records soon after joining, not after a heartbeat interval', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await produce(client, 1);
      const fromMs = context.world.clock.monotonicMs();
      await take(join(client), 1);
      const tookMs = context.world.clock.monotonicMs() - fromMs;
      assert.ok(tookMs < 2500, `${tookMs} ms`);
    }));

  test('can subscribe to a pattern, and to other topics later', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await client.admin().createTopics([{ name: 'tt' }, { name: 'other' }]);
      const producer = client.producer();
      for (const topic of ['t', 'tt', 'other']) await producer.send({ topic, value: topic });
      await using consumer = join(client, { topics: /^t+$/ });
      assert.deepEqual((await take(consumer, 2)).map(textOf).toSorted(), ['t', 'tt']);
      await consumer.commit();
      consumer.subscribe('other');
      assert.deepEqual((await take(consumer, 1)).map(textOf), ['other']);
      assert.deepEqual(consumer.assignment, [{ topic: 'other', partition: 0 }]);
    }));

  test('loses its records if its reader does not come back', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await produce(client, 3);
      const gone = join(client, { pollIntervalMsMax: 60_000 });
      await take(gone, 1);
      await context.world.clock.sleep(200_000);
      assert.deepEqual(gone.assignment, []);
      assert.deepEqual(await remainingRecords(client), ['0 ×2', '1 ×1', '2 ×1']);
      await produce(client, 1);
      assert.deepEqual((await take(gone, 1)).map(textOf), ['0']);
      await gone.close();
    }));

  test('leaves the group whenever it is closed', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      for (const afterMs of [0, 0.1, 0.3, 0.5, 1, 2, 3, 5, 10, 20, 50, 100]) {
        const consumer = join(client);
        const reading = consumer.records().next();
        await context.world.clock.sleep(afterMs);
        await consumer.close();
        await reading;
        const groups = await client.admin().listGroups();
        if (groups.length === 0) continue;
        const [group] = await client.admin().describeGroups(['g']);
        assert.deepEqual(group?.members, [], `after ${afterMs} ms`);
      }
    }));

  test('reports an error in its listener, and continues', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await produce(client, 3);
      let told = 0;
      const onAcknowledged = (): void => {
        told += 1;
        if (told === 1) throw new Error('of the listener');
      };
      await using consumer = join(client, { onAcknowledged });
      await take(consumer, 2);
      await consumer.commit();
      await assert.rejects(take(consumer, 1), /of the listener/);
      assert.deepEqual((await take(consumer, 1)).map(textOf), ['2']);
    }));

  test('requires topics, a single reader, and to be open', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      assert.throws(() => client.shareConsumer({ groupId: '' }), UsageError);
      const consumer = client.shareConsumer({ groupId: 'g' });
      await assert.rejects(consumer.records().next(), /nothing to read/);
      consumer.subscribe('t');
      const waiting = consumer.records().next();
      await assert.rejects(consumer.records().next(), /one reader/);
      await consumer.close();
      assert.deepEqual(await waiting, { value: undefined, done: true });
      assert.throws(() => consumer.subscribe('t'), /is closed/);
    }));
});
