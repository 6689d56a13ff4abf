import test, { type TestContext } from 'node:test';
import { type Row, sinkContract, sourceContract, startRelay } from '@odradek/connect/testing';
import { pause } from '@odradek/world/node';
import { freePorts } from '@odradek/world/testing/free-ports';
import { testContract } from '../testing/contract-tests.ts';
import { readJson, startConverters } from '../testing/contracts.ts';
import { mockServer } from '../testing/mock-server.ts';
import { httpSink } from './sink.ts';
import { httpSource } from './source.ts';
import { webhookSource } from './webhook.ts';

const PAGE_SIZE = 50;
const retries = { 'max.retries': '2', 'retry.backoff.ms': '10' };

/** A list of JSON texts: GET gives a page from `?from=`, and POST adds one. */
async function startList(t: TestContext) {
  const items: string[] = [];
  const url = await mockServer(t, ({ method, url: path = '' }, body) => {
    if (method === 'POST') items.push(String(body));
    const from = Number(path.split('=')[1]);
    return method === 'GET' ? [200, `[${items.slice(from, from + PAGE_SIZE)}]`] : [204];
  });
  const relay = await startRelay(Number(new URL(url).port));
  t.after(() => relay[Symbol.dispose]());
  const replace = () => items.splice(0);
  const subject = { replace, interrupt: relay.interrupt, describe: () => items };
  return { items, url: `http://127.0.0.1:${relay.port}/items`, subject };
}

test('the source keeps the contract', async (t) => {
  const { items, url, subject } = await startList(t);
  const contract = sourceContract({
    ...subject,
    connector: httpSource,
    prepare({ name }) {
      subject.replace();
      const paging = { paging: 'offset', 'poll.interval.ms': '10' };
      return { ...retries, ...paging, url: `${url}?from=\${page}`, topic: name };
    },
    write: (_, rows) => items.push(...rows.map(({ json }) => json)),
    exempt: {
      longer: 'an API does not tell a new list that has passed the offset from the old one',
    },
  });
  await testContract(t, contract);
});

test('the sink keeps the contract', async (t) => {
  const { items, url, subject } = await startList(t);
  await using registry = await startConverters();
  const contract = sinkContract({
    ...subject,
    connector: httpSink,
    converters: registry.converters,
    prepare() {
      subject.replace();
      return { ...retries, url };
    },
    read: () => items.map(readJson),
  });
  await testContract(t, contract);
});

test('the webhook keeps the contract', async (t) => {
  const [port] = await freePorts(1);
  const isAccepted = ({ json: body }: Row, signal: AbortSignal): Promise<boolean> =>
    fetch(`http://127.0.0.1:${port}`, { method: 'POST', body, signal }).then(
      ({ ok }) => ok,
      () => false,
    );
  const [listens, hasNoOffset] = ['it only listens', 'it has no offset'];
  const contract = sourceContract({
    connector: webhookSource,
    listens: true,
    prepare: ({ name }) => ({ topic: name, port: String(port) }),
    // As senders of webhooks do, it repeats a request until that is accepted.
    write: ({ signal }, rows) =>
      Promise.all(
        rows.map(async (row) => {
          while (!(await isAccepted(row, signal)) && (await pause(20, signal)));
        }),
      ),
    describe: () => 'nothing but its port',
    exempt: {
      outage: listens,
      status: listens,
      validation: listens,
      shorter: hasNoOffset,
      longer: hasNoOffset,
    },
  });
  await testContract(t, contract);
});
