import assert from 'node:assert/strict';
import test from 'node:test';
import { problemRecorder } from '@odradek/connect/testing';
import { reportLosses } from '../capture/losses.ts';
import { resolved } from '../capture/settings.ts';
import { mysqlSettings } from './settings.ts';
import type { MysqlColumn } from './type-codes.ts';
import { eventsOf } from './types.ts';

function problemsOf(cell: string | null, mode = 'long'): string {
  const { config } = resolved(mysqlSettings, {
    'database.hostname': 'db',
    'database.user': '',
    'database.server.id': '1',
    'topic.prefix': 's',
    'bigint.unsigned.handling.mode': mode,
  });
  const column: MysqlColumn = {
    name: 'n',
    type: 'bigint',
    optional: true,
    isUnsigned: true,
    size: 8,
    scale: 0,
    charset: '',
    labels: [],
  };
  const events = eventsOf({ db: 'shop', table: 't', columns: [column], key: [] }, config);
  const problems = new Map<string, string>();
  events.read([cell], {});
  reportLosses(problemRecorder(problems), events);
  return [...problems].join();
}

test('an unsigned bigint that becomes negative is in the status', () => {
  for (const cell of ['9223372036854775808', '18446744073709551615'])
    assert.match(problemsOf(cell), /^capture.value-changed shop.t.n,.*negative.*mode=precise/);
  for (const cell of [null, '7', '9223372036854775807', '09223372036854775807'])
    assert.equal(problemsOf(cell), '');
  assert.equal(problemsOf('18446744073709551615', 'precise'), '');
});
