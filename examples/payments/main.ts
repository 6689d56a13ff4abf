import assert from 'node:assert/strict';
import { SpecialTime } from '@odradek/client';
import { type Run, runExample } from '@odradek/example-runner';
import { audit } from './audit.ts';
import { generate, type Request, SPAN_MS } from './data.ts';
import { commands, entries } from './topology.ts';

const ledger = { topics: 'payments.ledger', ...entries };

await runExample({
  name: 'payments',
  sources: import.meta.dirname,
  topics: {
    'payments.commands': {},
    'payments.credits': {},
    'payments.dead-letters': {},
    'payments.ledger': { 'retention.ms': '-1' },
  },
  async play(run) {
    const app = run.start('app.ts');
    run.show(run.follow(ledger), ({ key, value }) =>
      value?.id.endsWith('000') === true ||
      (key === 'account-7' && value?.id.endsWith('0') === true)
        ? `${key}: ${value.type} of ${value.id}, ${value.cents} cents; balance ${value.balance}`
        : undefined,
    );

    const startMs = Date.now() - SPAN_MS;
    const requests = generate(startMs);
    const producer = run.client.producer(commands);
    await run.client.producer().sendAll([
      {
        topic: 'payments.commands',
        key: 'account-1',
        value: '{"id":"x","type":"credit","cents":5}',
        timestamp: startMs,
      },
      {
        topic: 'payments.commands',
        value: '{"id":"y","type":"deposit","cents":5}',
        timestamp: startMs,
      },
    ]);
    const crash = async (): Promise<void> => {
      run.say('kill -9: app.ts');
      await app.stop('SIGKILL');
      app.start();
    };
    await run.feed(
      requests,
      (each) => producer.send({ topic: 'payments.commands', ...each }),
      crash,
    );
    await run.caughtUp('payments-example', ['payments.commands', 'payments.credits']);

    await checkBookings(run, requests);
    const dead = async () => (await run.read({ topics: 'payments.dead-letters' })).length;
    await run.expect('the two malformed commands are dead letters', dead, 2);

    if (run.cluster.isOwn) await moveLedgerToTier(run);
    else run.say('the ledger stays local, since this cluster may have no tiered storage');
    const deposits = requests.filter(({ value }) => value.type === 'deposit');
    const total = deposits.reduce((sum, { value }) => sum + value.cents, 0);
    for (const minutes of [0, 20, 60]) {
      await run.expect(
        `replayed up to minute ${minutes}, the accounts hold all ${total} cents`,
        async () => {
          const { inAccounts, inTransit } = await audit(run.client, startMs + minutes * 60_000);
          return { inAccounts, inTransit };
        },
        { inAccounts: total, inTransit: 0 },
      );
    }
  },
});

async function moveLedgerToTier(run: Run): Promise<void> {
  const admin = run.client.admin();
  const topic = ledger.topics;
  const changes = [
    { name: 'remote.storage.enable', operation: 'set', value: 'true' },
    { name: 'local.retention.bytes', operation: 'set', value: '0' },
  ] as const;
  await admin.alterConfigs([{ type: 'topic', name: topic, changes }]);
  const [described] = await admin.describeTopics([topic]);
  const sumAt = async (timestamp: number): Promise<number> => {
    const asked = described?.partitions.map(({ partition }) => ({ topic, partition, timestamp }));
    return (await admin.listOffsets(asked ?? [])).reduce((sum, { offset }) => sum + offset, 0);
  };
  const localCount = async () =>
    (await sumAt(SpecialTime.latest)) - (await sumAt(SpecialTime.earliestLocal));
  await run.expect('the whole ledger has moved to tiered storage', localCount, 0);
}

/** Whether a transfer is covered depends on when credits arrive, so its entry's balance must show that. */
async function checkBookings(run: Run, requests: readonly Request[]): Promise<void> {
  const byId = Map.groupBy(await run.read(ledger), ({ value }) => value?.id);
  const distinct = new Set(requests);
  assert.equal(byId.size, distinct.size);
  for (const { key, value: command } of distinct) {
    const own = byId.get(command.id) ?? [];
    const { cents } = command;
    let expected = [`${key} deposit ${cents}`];
    if (command.type === 'transfer') {
      const isRejected = own.some(
        ({ value }) => value?.type === 'rejection' && value.balance < cents,
      );
      expected = isRejected
        ? [`${key} rejection 0`]
        : [`${key} debit ${-cents}`, `${command.to} credit ${cents}`];
    }
    assert.deepEqual(
      own.map(({ key, value }) => `${key} ${value?.type} ${value?.cents}`).sort(),
      expected.sort(),
    );
  }
  run.say(
    `ok: ${requests.length} requests with ${distinct.size} ids are booked once each, as they asked`,
  );
}
