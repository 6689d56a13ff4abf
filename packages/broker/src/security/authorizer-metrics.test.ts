import assert from 'node:assert/strict';
import test from 'node:test';
import { MetricRegistry } from '../metrics/registry.ts';
import { HandClock } from '../testing/metadata-node.ts';
import { strictSampler } from '../testing/strict-sampler.ts';
import { AuthorizerMetrics } from './authorizer-metrics.ts';

const labels = '{config="authorizer.class.name",class="StandardAuthorizer",role="broker"}';

function stage() {
  const clock = new HandClock();
  const decisions = { allowedCount: 0, deniedCount: 0, size: 0 };
  const metrics = new AuthorizerMetrics(clock, decisions);
  const registry = new MetricRegistry(strictSampler);
  registry.addAll(metrics.families());
  const shown = (name: string): number => {
    const text = [...registry.text()].join('');
    const line = text.split('\n').find((each) => each.startsWith(`kafka_server_plugins_${name}{`));
    assert.ok(line?.includes(labels) === true, `${name}: ${line}`);
    return Number(line.slice(line.lastIndexOf(' ') + 1));
  };
  return { clock, decisions, metrics, shown };
}

test('the decisions of the last minute are reported under Kafka’s names', () => {
  const { clock, decisions, metrics, shown } = stage();
  metrics.start();
  decisions.size = 7;
  for (let second = 0; second < 60; second++) {
    decisions.allowedCount += 2;
    decisions.deniedCount += 1;
    clock.pass(1000);
  }
  const about = (value: number, wanted: number): void => {
    assert.ok(Math.abs(value - wanted) <= 0.2 * wanted, `${value}, not ${wanted}`);
  };
  about(shown('authorization_allowed_rate_per_minute'), 120);
  about(shown('authorization_denied_rate_per_minute'), 60);
  about(shown('authorization_request_rate_per_minute'), 180);
  assert.equal(shown('acls_total_count'), 7);
  metrics.stop();
  assert.equal(clock.timerCount, 0);
});

test('older decisions are not reported', () => {
  const { clock, decisions, metrics, shown } = stage();
  metrics.start();
  decisions.deniedCount = 1000;
  for (let second = 0; second < 125; second += 5) clock.pass(5000);
  assert.equal(shown('authorization_denied_rate_per_minute'), 0);
  metrics.stop();
});
