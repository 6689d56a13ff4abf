import assert from 'node:assert/strict';
import test from 'node:test';
import { errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { HOST, PORT, play } from '../testing/scripted-broker.ts';
import { Link } from './link.ts';

test('a request without an answer is reported as such, also if it was a step of another call', () =>
  play(async ({ broker, world }) => {
    const link = new Link(
      world,
      { brokers: [`${HOST}:${PORT}`], requestTimeout: 100 },
      {
        retry: { retries: 2 },
        reportsTimeouts: true,
        listener: { onRequest() {}, onTimeout() {} },
      },
    );
    // After a lost answer, the client asks for the topic's metadata to learn who has created it.
    broker.on(wire.createTopics.request, wire.createTopics.response, () => {
      broker.on(wire.metadata.request, wire.metadata.response, () => 'silence');
      if (broker.countOf(wire.createTopics.request) === 1) return 'silence';
      return { topics: [{ name: 't', errorCode: errorCode.TOPIC_ALREADY_EXISTS }] };
    });
    await assert.rejects(
      link.ask((client) => client.admin().createTopics([{ name: 't' }])),
      { name: 'KafkaJSRequestTimeoutError', message: /^Metadata: no response/ },
    );
    await link.close();
  }));
