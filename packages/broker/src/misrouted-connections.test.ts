import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import test from 'node:test';
import { encodeRequestFrame, errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { startBroker } from './index.ts';

/** After the frame's length and the correlation id. */
const ERROR_CODE_AT = 8;

test('a client that expects another broker gets the error, and then its connection is closed', async () => {
  await using broker = await startBroker();
  const socket = connect(Number(broker.bootstrapServers.split(':')[1]), '127.0.0.1');
  const body = {
    clientSoftwareName: 'a',
    clientSoftwareVersion: '1',
    clusterId: 'other',
    nodeId: 1,
  };
  const header = { correlationId: 1, clientId: 'lost' };
  socket.write(Buffer.concat(encodeRequestFrame(wire.apiVersions.request, 5, header, body)));
  const untilClosed = await buffer(socket);
  assert.equal(untilClosed.readInt16BE(ERROR_CODE_AT), errorCode.REBOOTSTRAP_REQUIRED);
});
