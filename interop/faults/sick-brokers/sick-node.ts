/** Makes one node of a new cluster sick, measures until the clients are served again, and cures it. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '@odradek/world/testing';
import type { NodeCluster } from '../../harness/brokers/cluster.ts';
import { type Application, CLIENT_NAMES } from './applications.ts';
import { check, note, report } from './messages.ts';
import { type Network, NODE_IDS } from './network.ts';
import { flawsOf, tallyRecords } from './records.ts';
import { medianLatency, servedSinceMs } from './service.ts';
import type { Sickness } from './sicknesses.ts';
import { doctorFindings, falseAlarms, readiness, sickInMetrics } from './signs.ts';
import { type Stage, type StageOptions, startStage } from './stage.ts';

const SERVED_MS_MAX = 15_000;
const WATCH_MS_MAX = 60_000;
/** A client counts as served once it has been for this long. */
const QUIET_MS = 4000;
const USUAL_FOR_MS = 3000;
/** New processes are slow. With a higher usual latency, a delay of 200 ms could pass for usual. */
const WARM_MS = 50;
const USUAL_TRIES_MAX = 5;
const LOOK_EVERY_MS = 500;
const naming = { timeoutMs: 10_000, pauseMs: 1000 };
const healing = { timeoutMs: 120_000, pauseMs: LOOK_EVERY_MS };

export async function runSickness(
  network: Network,
  options: StageOptions,
  { sickness, shift }: { readonly sickness: Sickness; readonly shift: number },
): Promise<void> {
  const isOurs = options.kind === 'odradek';
  await using stage = await startStage(network, {
    ...options,
    descriptorsMax: sickness.descriptorsMax,
  });
  const { nodes } = stage;
  const steps = shift % NODE_IDS.length || (sickness.needsOtherController ? 1 : 0);
  const id = (((await nodes.activeController()) - 1 + steps) % NODE_IDS.length) + 1;
  const node = nodes.node(id);
  const applications = await stage.startApplications(id);
  const usual = await usualLatencies(applications);
  const others = nodes.nodes.filter((other) => other !== node);
  const controllerId = await nodes.activeController();
  {
    await using _sickness = await sickness.begin({ id, node, others, network });
    const sinceMs = Date.now();
    note(`node ${id} is sick from ${new Date(sinceMs).toISOString()}, controller ${controllerId}`);
    for (const [{ name }, tookMs] of await timesUntilServed(usual, sinceMs)) {
      // Its end may be what has let the others take over.
      const text = timeInWords(tookMs) + (existsSync(`/proc/${node.pid}`) ? '' : ', node crashed');
      report({ type: 'cell', client: name, text });
      note(`${name}: ${text}`);
      if (isOurs)
        await check(`${name} is served in time`, () => assert.ok(tookMs <= SERVED_MS_MAX, text));
    }
    report({ type: 'measured' });
    if (isOurs) await checkNaming(nodes, id, sickness.cause);
  }
  if (isOurs) await check('it comes back by itself', () => whenCured(stage));
  for (const application of applications) await checkRecords(nodes, application);
  if (isOurs) await check('no other node is named', () => assertNone(falseAlarms(nodes, id)));
}

export function assertNone(lines: readonly string[]): void {
  assert.ok(lines.length === 0, lines.join('\n'));
}

export async function checkRecords(nodes: NodeCluster, application: Application): Promise<void> {
  const { name } = application;
  const isOurs = nodes.kind === 'odradek';
  await check(`the records of ${name} are ${isOurs ? 'complete' : 'counted'}`, async () => {
    const tally = await tallyRecords(nodes, application);
    const flaws = flawsOf(tally);
    for (const text of flaws) report({ type: 'cell', client: name, text });
    if (flaws.length > 0)
      note(
        `${name}: ${[`${tally.acknowledged} acknowledged`, ...flaws, ...new Set(tally.failures)].join(', ')}`,
      );
    // By default librdkafka's producer is not idempotent, so a retry may write a record again.
    if (isOurs) assertNone(name === 'librdkafka' ? flawsOf({ ...tally, doubled: 0 }) : flaws);
  });
}

async function usualLatencies(
  applications: readonly Application[],
): Promise<Map<Application, number>> {
  const usual = new Map<Application, number>();
  for (let tries = 0; tries < USUAL_TRIES_MAX; tries++) {
    const sinceMs = Date.now();
    await delay(USUAL_FOR_MS);
    for (const application of applications) {
      const recent = [...application.journeys.values()].filter(({ dueMs }) => dueMs >= sinceMs);
      usual.set(application, medianLatency(recent));
    }
    if (Math.max(...usual.values()) <= WARM_MS) break;
  }
  for (const [{ name }, ms] of usual)
    assert.ok(ms < Infinity, `the healthy cluster does not serve ${name}`);
  note(`usual latency: ${Array.from(usual, ([{ name }, ms]) => `${name} ${ms} ms`).join(', ')}`);
  return usual;
}

async function timesUntilServed(
  usual: ReadonlyMap<Application, number>,
  sinceMs: number,
): Promise<Map<Application, number>> {
  // Some sicknesses do their harm only after a session has run out.
  await delay(SERVED_MS_MAX);
  for (; ; await delay(LOOK_EVERY_MS)) {
    const nowMs = Date.now();
    const times = new Map<Application, number>();
    for (const [application, usualMs] of usual) {
      const servedMs = servedSinceMs(application.partitions, { usualMs, sinceMs, nowMs });
      times.set(application, nowMs - servedMs >= QUIET_MS ? servedMs - sinceMs : Infinity);
    }
    const isOver = nowMs - sinceMs >= WATCH_MS_MAX + QUIET_MS;
    if (isOver || Math.max(...times.values()) < Infinity) return times;
  }
}

function timeInWords(tookMs: number): string {
  if (tookMs === 0) return 'not disturbed';
  if (tookMs > WATCH_MS_MAX) return `not within ${WATCH_MS_MAX / 1000} s`;
  return `${(tookMs / 1000).toFixed(1)} s`;
}

async function checkNaming(nodes: NodeCluster, id: number, cause: string): Promise<void> {
  const soon = (name: string, body: () => Promise<void>): Promise<void> =>
    check(name, () => eventually(body, naming));
  await soon(`odradek_broker_sick says ${cause}`, async () => {
    // To the others, a node without a controller is only fenced. The alert takes any node's word.
    const samples = await Promise.all(nodes.nodes.map(sickInMetrics));
    assert.deepEqual([...new Set(samples.flat())], [`${id} ${cause}`]);
  });
  await soon('/readyz fails on that node alone', async () => {
    const statuses = await Promise.all(nodes.nodes.map(readiness));
    assert.deepEqual(
      statuses.map(({ status }) => status),
      NODE_IDS.map((each) => (each === id ? 503 : 200)),
    );
  });
  await soon('the doctor names the node and the cause', async () => {
    const findings = await doctorFindings(nodes);
    const sick = findings.find(({ problem }) => problem === 'BrokerSick');
    const said = findings.map(({ problem, affected }) => `${problem}: ${affected.join('; ')}`);
    const named = sick?.affected.map((text) => /^broker (\d+)/.exec(text)?.[1]);
    assert.deepEqual([named, sick?.codes], [[`${id}`], [cause]], `it says: ${said.join('. ')}`);
  });
}

async function whenCured({ nodes, admin }: Stage): Promise<void> {
  const startMs = performance.now();
  await eventually(async () => {
    for (const node of nodes.nodes) {
      const { status, text } = await readiness(node);
      assert.equal(status, 200, text);
      assertNone(await sickInMetrics(node));
    }
    for (const { name, partitions } of await admin.describeTopics([...CLIENT_NAMES])) {
      const isInSync = partitions.every((each) => each.inSyncReplicas.length === NODE_IDS.length);
      assert.ok(isInSync, `not all replicas of ${name} are in sync`);
    }
  }, healing);
  note(`ready and in sync ${((performance.now() - startMs) / 1000).toFixed(0)} s after the repair`);
}
