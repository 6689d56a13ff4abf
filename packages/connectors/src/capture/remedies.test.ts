import assert from 'node:assert/strict';
import test from 'node:test';
import { type Properties, parseConfig } from '@odradek/connect';
import { problemRecorder } from '@odradek/connect/testing';
import type { CaptureTask } from './change-log.ts';
import { remedyFor } from './remedies.ts';
import { captureSettings } from './settings.ts';
import type { TableChange } from './table-model.ts';

/** The snapshot, if any, and the codes of the problems. */
function answerTo(change: TableChange, more: Properties = {}): string {
  const problems = new Map<string, string>();
  const properties = {
    'database.hostname': 'db',
    'database.user': '',
    'topic.prefix': 's',
    ...more,
  };
  const task = {
    config: parseConfig(captureSettings, properties),
    properties,
    log: { info: () => undefined },
    ...problemRecorder(problems),
  } as unknown as CaptureTask;
  const request = remedyFor(task, { table: 'public.t', hasKey: true }, change);
  const snapshot =
    request === undefined ? [] : [request.empties ? 'truncate, snapshot' : 'snapshot'];
  return [...snapshot, ...problems.keys().map((key) => key.split(' ')[0])].join(', ');
}

const filled: TableChange = { type: 'column-filled', column: 'n' };

test('what a snapshot mends leaves no problem, and the rest is in the status', () => {
  assert.equal(answerTo(filled), 'snapshot');
  assert.equal(answerTo(filled, { 'snapshot.mode': 'no_data' }), 'capture.snapshot-needed');
  assert.equal(answerTo(filled, { 'column.exclude.list': 'public.t.n' }), '');
  assert.equal(answerTo({ type: 'listed' }, { 'snapshot.mode': 'no_data' }), '');
  assert.equal(answerTo({ type: 'rebuilt' }), 'snapshot');
  assert.equal(answerTo({ type: 'key-converted' }), 'capture.surplus-rows');
  assert.equal(answerTo({ type: 'replaced' }), 'snapshot, capture.surplus-rows');
  assert.equal(
    answerTo({ type: 'replaced' }, { 'skipped.operations': 'none' }),
    'truncate, snapshot',
  );
});

test('an outbox is not published again, and a table that took its place is in the status', () => {
  const outbox = { 'transforms.route.type': 'io.debezium.transforms.outbox.EventRouter' };
  assert.equal(answerTo(filled, outbox), '');
  assert.equal(answerTo({ type: 'key-converted' }, outbox), '');
  assert.equal(answerTo({ type: 'rebuilt' }, outbox), '');
  assert.equal(answerTo({ type: 'replaced' }, outbox), 'snapshot, capture.outbox-gap');
});

test('a renamed table is in the status if a router merges tables', () => {
  const router = { 'transforms.merge.type': 'ByLogicalTableRouter' };
  assert.equal(answerTo({ type: 'renamed' }, router), 'snapshot, capture.repeated-rows');
});
