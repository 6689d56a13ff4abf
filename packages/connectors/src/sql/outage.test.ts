import assert from 'node:assert/strict';
import test from 'node:test';
import { cannotConnect, type Server } from './server.ts';

test('a server that is down or starting is retriable, and a wrong password is not', () => {
  const server = { host: 'db', port: 1 } as Server;
  const nameFor = (code: string): string =>
    cannotConnect(server, Object.assign(new Error('no'), { code })).name;
  for (const code of ['ECONNREFUSED', '57P03']) assert.equal(nameFor(code), 'RetriableError');
  for (const code of ['ER_ACCESS_DENIED_ERROR', '28P01']) assert.equal(nameFor(code), 'Error');
});
