/** What people do in the console. A client checks the effects. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Client } from '@odradek/client';
import type { Visitor } from './visitor.ts';

const MARKUP = '<img src=x onerror=alert(1)>';

export const tasks: Record<string, (visitor: Visitor, client: Client) => Promise<void>> = {
  async 'takes the tour'(visitor, client) {
    await visitor.go('tour');
    for (const step of [
      'Create a topic',
      'Send a message',
      'Read it as a group',
      'Send three more',
      'Catch up',
    ]) {
      await visitor.press(step);
      await visitor.sees(`${step}: done`);
    }
    await visitor.sees('That is the whole cycle');
    assert.equal((await client.admin().listGroupOffsets('tour-readers'))[0]?.offset, 4);
  },

  async 'creates, alters, empties and deletes a topic; markup stays text'(visitor, client) {
    await visitor.go('topics');
    await visitor.press('Create topic');
    await visitor.inspect('create-topic');
    await visitor.submit('Create topic', {
      Name: 'notes',
      Partitions: '1',
      'Retention time': '36 h',
    });
    await visitor.sees('1.5 days');
    await visitor.press('Send message');
    await visitor.inspect('produce');
    await visitor.submit('Send message', { Key: MARKUP, Value: MARKUP, Headers: `<b>=${MARKUP}` });
    await visitor.sees('1 shown');
    await visitor.go('topics/notes?message=0-0');
    await visitor.sees('<b>');
    assert.equal(await visitor.page.locator('main :is(img, b)').count(), 0);
    await visitor.go('topics/notes?tab=settings');
    await visitor.act('Edit retention.ms', { Value: 'soon' }, 'Save');
    await visitor.sees(/Invalid value soon/);
    await visitor.submit('Save', { Value: '7654321' });
    await visitor.sees('7654321');
    await visitor.act('Edit segment.bytes', { Value: '64 MiB' }, 'Save');
    await visitor.sees('67108864');
    await visitor.act('Empty', { 'Type notes to confirm': 'notes' });
    await visitor.sees('Empty: done');
    const [start] = await client
      .admin()
      .listOffsets([{ topic: 'notes', partition: 0, timestamp: -2 }]);
    assert.equal(start?.offset, 1);
    await visitor.act('Add partitions');
    await visitor.sees('Add partitions: done');
    await visitor.press('Delete');
    await client.admin().deleteTopics(['notes']);
    await client.admin().createTopics([{ name: 'notes', partitions: 17 }]);
    await visitor.page.locator('.figures').getByText('17', { exact: true }).waitFor();
    await visitor.submit('Delete', { 'Type notes to confirm': 'notes' });
    await visitor.sees(/notes was deleted and recreated/);
    await visitor.press('Close');
    await visitor.act('Delete', { 'Type notes to confirm': 'notes' });
    await visitor.sees('Delete: done');
  },

  async 'a dialog does not act on a topic that was recreated behind it'(visitor, client) {
    const admin = client.admin();
    let partitions = 10;
    const create = async (): Promise<void> => {
      await admin.createTopics([{ name: 'drafts', partitions: ++partitions }]);
      await using producer = client.producer();
      await producer.send({ topic: 'drafts', partition: 0, value: 'draft' });
    };
    await create();
    for (const [search, opener, button, fields] of [
      ['', 'Replay', 'Send', { Messages: 'all', 'Send to': 'returns' }],
      ['', 'Send message', 'Send message', {}],
      ['?message=0-0', 'Send again', 'Send again', {}],
      ['?tab=partitions', 'Move drafts-0', 'Move', {}],
    ] as const) {
      await visitor.go(`topics/drafts${search}`);
      await visitor.press(opener);
      await admin.deleteTopics(['drafts']);
      await create();
      await visitor.page.locator('.figures').getByText(`${partitions}`, { exact: true }).waitFor();
      await visitor.submit(button, fields);
      await visitor.sees(/drafts was deleted and recreated/);
      await visitor.press('Close');
    }
    await admin.deleteTopics(['drafts']);
  },

  async 'sorts tables, and is warned of deleting the schemas'(visitor) {
    const firstCell = visitor.page.locator('main td').first();
    await visitor.go('groups?filter=ing');
    await visitor.press('Group');
    await visitor.press('Group');
    await firstCell.getByText('shipping').waitFor();
    await visitor.go('topics/orders?tab=settings');
    await visitor.press('Setting');
    await visitor.press('Setting');
    await firstCell.getByText(/^(unclean|value)\./).waitFor();
    await visitor.go('topics/_schemas');
    await visitor.press('Delete');
    await visitor.sees(/keeps its schemas here/);
    await visitor.inspect('delete-schemas');
  },

  async 'pages, searches, picks columns and exports'(visitor) {
    const { page } = visitor;
    await visitor.go('topics/orders');
    await page.getByRole('link', { name: 'Next page' }).click();
    await visitor.sees('order-200');
    await visitor.press('Advanced');
    await visitor.submit('Search', {
      Contains: 'žofie',
      'JavaScript expression': 'value.customer.city === "Oslo"',
    });
    await visitor.sees('15 shown, 300 of 300 scanned');
    await visitor.press('Columns');
    await page.getByLabel('customer.city').click();
    await page.reload();
    await visitor.sees(/^Oslo$/);
    await visitor.inspect('search');
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      visitor.act('Export', { Format: 'csv' }, 'Download'),
    ]);
    assert.equal(readFileSync(await download.path(), 'utf8').match(/Žofie/g)?.length, 15);
  },

  async 'follows a topic live, and sends the same bytes again'(visitor, client) {
    await visitor.go('topics/returns?from=live');
    await visitor.sees('New messages appear here');
    const value = Buffer.from('ff00fe', 'hex');
    await client
      .producer()
      .send({ topic: 'returns', partition: 0, key: 'a\r\nb', value, headers: { trace: value } });
    await visitor.sees('ff00fe');
    await visitor.page.locator('tbody a').click();
    await visitor.act('Send again', { Partition: '1' });
    await visitor.sees('2 shown');
    await using consumer = client.consumer({ autoOffsetReset: 'earliest' });
    await consumer.assign([{ topic: 'returns', partition: 1 }]);
    const { value: copy } = await consumer.records().next();
    assert.deepEqual(
      [String(copy?.key), copy?.value, copy?.headers[0]?.value],
      ['a\r\nb', value, value],
    );
  },

  async 'reads Protobuf, writes Avro, and is told of an incompatible schema'(visitor) {
    await visitor.go('topics/parcels');
    await visitor.sees('{"carrier":"pigeon"}');
    await visitor.go('topics/payments');
    await visitor.sees('No messages');
    await visitor.act('Send message', {
      Value: '{"cents": 9007199254740993, "currency": "CZK"}',
      'Value encoding': 'schema',
    });
    await visitor.sees('{"cents":9007199254740993,"currency":"CZK"}');
    await visitor.go('schemas/payments-value');
    await visitor.act('Add version', { Schema: '"string"' });
    await visitor.sees(/incompatible/);
  },

  async 'resets offsets after a preview'(visitor, client) {
    await visitor.go('groups/billing?tab=reset');
    await visitor.submit('Preview', { 'Move to': 'shift', Number: '5', Partitions: '1' });
    await visitor.sees('skips 5');
    await visitor.inspect('reset');
    await visitor.press('Apply');
    await visitor.sees('265');
    assert.deepEqual(
      (await client.admin().listGroupOffsets('billing')).map(({ offset }) => offset).sort(),
      [10, 10, 15],
    );
  },

  async 'aborts an open transaction'(visitor, client) {
    const producer = client.producer({ transactionalId: 'checkout' });
    const running = producer.transaction(async () => {
      await producer.send({ topic: 'returns', value: 'open' });
      await visitor.go('groups?tab=transactions');
      await visitor.sees('Ongoing');
      await visitor.inspect('transactions');
      await visitor.act('Abort checkout', {}, 'Abort');
      await visitor.sees('No open transactions');
    });
    // Fencing first aborts, and then raises the epoch again. A commit in between gets INVALID_TXN_STATE.
    await assert.rejects(running, /fenced|epoch|INVALID_TXN_STATE/i);
  },

  async 'sets a quota'(visitor) {
    await visitor.go('security?tab=quotas');
    await visitor.act('Set quota', { Name: 'ann', Limit: '1000000' });
    await visitor.sees('user ann');
    await visitor.inspect('quotas');
  },

  async 'is told what is wrong'(visitor, client) {
    await client.admin().deleteRecords([{ topic: 'orders', partition: 2, beforeOffset: 20 }]);
    await visitor.go('');
    await visitor.sees('billing in orders-2');
    await visitor.inspect('problem');
  },

  async 'finds a group with the keyboard'(visitor) {
    const { page } = visitor;
    await page.keyboard.press('Control+k');
    await page.keyboard.type('bill');
    await page.getByRole('dialog').getByRole('link', { name: 'billing' }).waitFor();
    await page.keyboard.press('Enter');
    await visitor.sees('A classic group');
    await page.getByRole('img', { name: /^From/ }).waitFor();
    await visitor.inspect('lag');
  },
};

export async function connectTask(visitor: Visitor, folder: string): Promise<void> {
  const file = join(folder, 'lines.txt');
  writeFileSync(file, 'a line from a file\n');
  await visitor.go('connect?tab=plugins');
  // Two plugins are called JdbcSinkConnector.
  await visitor.sees('io.confluent.connect.jdbc');
  await visitor.inspect('plugins');
  await visitor.page.getByRole('link', { name: /Set up .*File.*Source/ }).click();
  await visitor.submit('Save connector', { 'name (required)': 'lines' });
  await visitor.sees(/topic: /);
  await visitor.inspect('connector-form');
  await visitor.page.locator('[name=file]').fill(file);
  await visitor.submit('Save connector', { 'topic (required)': 'returns' });
  await visitor.sees('RUNNING');
  await visitor.inspect('connector');
  await visitor.go('topics/returns?from=oldest');
  await visitor.sees('a line from a file');
  await visitor.go('connect/lines');
  writeFileSync(file, 'shorter\n');
  await visitor.sees('file.lines-missing');
  await visitor.inspect('connector-problems');
  await visitor.act(`Acknowledge file.lines-missing ${file}`, {}, 'Acknowledge');
  await visitor.page.getByRole('region', { name: 'problems' }).waitFor({ state: 'detached' });
  await visitor.act('Pause lines', {}, 'Pause');
  await visitor.sees('PAUSED');
  await visitor.go('connect');
  await visitor.sees('Running tasks');
  await visitor.inspect('connectors');
}
