import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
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

suite('a record that the application never saw uses up no attempt', () => {
  test('however often workers stop', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context, 3);
      const values = await produce(client, 30, 3);
      const seen: string[] = [];
      for (let life = 0; life < 10; life++) {
        await using worker = join(client);
        for (const record of await take(worker, 3)) {
          assert.equal(record.deliveryCount, 1);
          seen.push(textOf(record));
        }
        await worker.commit();
      }
      assert.deepEqual(seen.toSorted(), values.toSorted());
    }));

  test('if a fetch brings it while the consumer closes', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      const consumer = join(client, { fetchWaitMsMax: 4000 });
      assert.deepEqual(await consumer.poll({ timeoutMs: 3000 }), []);
      await Promise.all([consumer.close(), produce(client, 2)]);
      assert.deepEqual(await remainingRecords(client), ['0 ×1', '1 ×1']);
    }));

  test('in the rest of a batch, also after its locks were renewed', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await produce(client, 3);
      const consumer = join(client, { acknowledgement: 'explicit' });
      const [batch = assert.fail()] = await consumer.poll({ timeoutMs: 5000 });
      const records = batch[Symbol.iterator]();
      records.next();
      await batch.renew();
      await consumer.close();
      records.next().value?.accept();
      assert.deepEqual(await remainingRecords(client), ['0 ×2', '1 ×1', '2 ×1']);
    }));

  test('in the rest of a batch whose loop was left', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await produce(client, 3);
      await using consumer = join(client);
      for await (const batch of consumer.batches()) {
        assert.throws(() => batch.forEach(() => assert.fail()));
        break;
      }
      const counts = (await take(consumer, 3)).map(({ deliveryCount }) => deliveryCount);
      assert.deepEqual(counts, [2, 1, 1]);
    }));

  test('if the member loses its partitions', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await produce(client, 3);
      await using consumer = join(client);
      await take(consumer, 1);
      await consumer.commit();
      consumer.subscribe([]);
      await context.world.clock.sleep(100_000);
      assert.deepEqual(await remainingRecords(client), ['1 ×1', '2 ×1']);
    }));

  test('at its last attempt, and it comes again without a back-off', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      await setGroup(client, 'share.delivery.count.limit', '2');
      await setGroup(client, 'share.redelivery.backoff.ms', '10000');
      await produce(client, 1);
      await using consumer = join(client, { acknowledgement: 'explicit' });
      (await take(consumer, 1))[0]?.release();
      (await take(consumer, 1))[0]?.giveBack();
      const [batch = []] = await consumer.poll({ timeoutMs: 1000 });
      assert.deepEqual(
        Array.from(batch, ({ deliveryCount }) => deliveryCount),
        [2],
      );
    }));
});
