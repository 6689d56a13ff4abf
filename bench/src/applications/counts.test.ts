import assert from 'node:assert/strict';
import { test } from 'node:test';
import { perRecord, requestsIn, sumOf } from './counts.ts';

test('requests are summed over their versions', () => {
  const metrics = [
    'kafka_network_requestmetrics_requests_total{request="Produce",version="7"} 3',
    'kafka_network_requestmetrics_requests_total{request="Produce",version="13"} 4',
    'kafka_network_requestmetrics_requests_total{request="FetchFollower",version="17"} 9',
    'kafka_network_requestmetrics_requestbytes_total{request="Produce"} 1000',
  ].join('\n');
  assert.deepEqual(requestsIn(metrics), {
    produces: 7,
    consumerFetches: 0,
    replicationRequests: 9,
  });
});

test('a count that no node tells stays absent', () => {
  const after = { ...sumOf([{ produces: 30 }, { produces: 20 }]), systemCalls: 100 };
  assert.deepEqual(perRecord({ produces: 10 }, after, 20), { produces: 2, systemCalls: 5 });
});
