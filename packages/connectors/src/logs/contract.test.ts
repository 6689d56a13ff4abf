import { once } from 'node:events';
import { connect } from 'node:net';
import test from 'node:test';
import { sourceContract } from '@odradek/connect/testing';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { testContract } from '../testing/contract-tests.ts';
import { rowInText, startConverters } from '../testing/contracts.ts';
import { syslogSource } from './syslog.ts';

test('the syslog source keeps the contract', async (t) => {
  const [port = 0] = await freePorts(1);
  await using registry = await startConverters();
  // Protobuf has no map within a map, which the structured data is.
  const { ProtobufConverter: _protobuf, ...converters } = registry.converters;
  const [listens, hasNoOffset] = ['it only listens', 'it has no offset'];
  const contract = sourceContract({
    connector: syslogSource,
    converters,
    listens: true,
    prepare: () => ({ 'syslog.listener': 'TCP', 'syslog.port': String(port) }),
    async write(_, rows) {
      const socket = await eventually(async () => {
        const opening = connect(port, '127.0.0.1');
        await once(opening, 'connect');
        return opening;
      });
      socket.end(rows.map(({ json }) => `<13>1 - host app - - - ${json}\n`).join(''));
      await once(socket, 'finish');
      socket.on('error', () => undefined);
    },
    fieldsOf: (value) => rowInText(Object(value).message),
    exempt: {
      crash: 'syslog has no acknowledgements, so a sender repeats nothing',
      trial: 'syslog has no acknowledgements, so what is sent to a trial is gone',
      outage: listens,
      status: listens,
      validation: listens,
      shorter: hasNoOffset,
      longer: hasNoOffset,
    },
  });
  await testContract(t, contract);
});
