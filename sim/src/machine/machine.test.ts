import assert from 'node:assert/strict';
import test from 'node:test';
import { EPOCH_MS } from '../engine/clock.ts';
import { Trace } from '../engine/trace.ts';
import { Simulation } from './simulation.ts';

test('a killed process gets no more events, and its promises never settle', async () => {
  const simulation = new Simulation({ seed: 1 });
  const machine = simulation.machine('one');
  const { clock, network, report } = machine.boot();
  const heard: string[] = [];
  clock.after(10, () => heard.push('timer'));
  void clock.sleep(10).then(() => heard.push('sleep'));
  void network.connect({ host: 'nowhere', port: 1 }).catch(() => heard.push('connect'));
  clock.atEndOfTurn(() => heard.push('turn'));
  machine.kill();
  clock.after(1, () => heard.push('set after death'));
  clock.atEndOfTurn(() => heard.push('turn after death'));
  report.info('from the dead');
  assert.equal(await simulation.run(), 'idle');
  assert.deepEqual(heard, []);
  assert.deepEqual(report.lines, []);
  assert.equal(machine.isRunning, false);
});

test('a machine’s next process is independent of the last one', async () => {
  const simulation = new Simulation({ seed: 1 });
  const machine = simulation.machine('one');
  machine.boot();
  assert.throws(() => machine.boot(), /already running/);
  machine.kill();
  machine.kill();
  const { clock, random } = machine.boot();
  await simulation.play(() => clock.sleep(5));
  assert.match(random.uuid(), /^[\w-]{22}$/);
  assert.equal(simulation.machine('one'), machine);
});

test('a paused process gets its events later, in order', async () => {
  const simulation = new Simulation({ seed: 1 });
  const machine = simulation.machine('one');
  const { clock } = machine.boot();
  const heard: number[] = [];
  for (const delayMs of [10, 20, 30, 200]) {
    clock.after(delayMs, () => heard.push(delayMs));
  }
  const cancelled = clock.after(25, () => heard.push(-1));
  clock.after(12, () => cancelled.cancel());
  await simulation.run({ untilMs: 5 });
  machine.pause();
  await simulation.run({ untilMs: 100 });
  assert.deepEqual(heard, []);
  machine.resume();
  await simulation.run({ untilMs: 150 });
  assert.deepEqual(heard, [10, 20, 30]);
  assert.ok(clock.nowMs() >= EPOCH_MS + 149);
  await simulation.run();
  assert.deepEqual(heard, [10, 20, 30, 200]);
});

test('a process that is killed while paused gets no more events', async () => {
  const simulation = new Simulation({ seed: 1 });
  const machine = simulation.machine('one');
  const { clock } = machine.boot();
  let calls = 0;
  clock.after(1, () => (calls += 1));
  machine.pause();
  await simulation.run();
  machine.kill();
  machine.resume();
  await simulation.run();
  assert.equal(calls, 0);
});

test('clocks can be inaccurate', async () => {
  const simulation = new Simulation({ seed: 1 });
  const right = simulation.machine('right').boot().clock;
  const late = simulation.machine('late', { skew: { offsetMs: -5000, drift: 0 } });
  const fast = simulation.machine('fast', { skew: { offsetMs: 0, drift: 0.1 } }).boot().clock;
  const lateClock = late.boot().clock;
  await simulation.play(() => right.sleep(10_000));
  const passedMs = right.nowMs() - EPOCH_MS;
  assert.ok(passedMs >= 10_000 && passedMs < 10_002);
  assert.equal(right.nowMs() - lateClock.nowMs(), 5000);
  assert.ok(fast.nowMs() - right.nowMs() >= 1000);
  // Setting the wall clock does not affect the monotonic clock.
  const before = lateClock.monotonicMs();
  late.skew.offsetMs = 0;
  assert.equal(lateClock.nowMs(), right.nowMs());
  assert.equal(lateClock.monotonicMs(), before);
});

test('log messages are kept, and are part of the trace', async () => {
  const trace = new Trace({ keep: 10 });
  const simulation = new Simulation({ seed: 1, trace });
  const { clock, report } = simulation.machine('one').boot();
  await simulation.play(() => clock.sleep(3));
  report.warn('odd', { count: 3, absent: undefined });
  assert.deepEqual(
    report.lines.map(({ level, message, fields }) => [level, message, fields['count']]),
    [['warn', 'odd', 3]],
  );
  assert.match(trace.lines.at(-1) ?? '', /^3\.\d+ one warn: odd count=3$/);
});

test('a task that waits for nothing is an error', async () => {
  const simulation = new Simulation({ seed: 1 });
  await assert.rejects(
    simulation.play(() => new Promise<void>(() => undefined)),
    /ended before the task/,
  );
  await assert.rejects(
    simulation.play(async () => {
      throw new Error('its own');
    }),
    /its own/,
  );
});

test('at its limit of descriptors, a process cannot open, connect or accept', async () => {
  const simulation = new Simulation({ seed: 1 });
  const machine = simulation.machine('one');
  const { disk, network, descriptors } = machine.boot();
  const other = simulation.machine('other').boot();
  await simulation.play(async () => {
    machine.descriptorsMax = 2;
    const address = { host: 'one', port: 1 };
    await network.listen(address, () => assert.fail('accepted'));
    const file = disk.open('/file', { create: true });
    assert.throws(() => disk.open('/file', {}), { code: 'EMFILE' });
    assert.throws(() => disk.list('/'), { code: 'EMFILE' });
    await assert.rejects(network.connect({ host: 'other', port: 1 }), { code: 'EMFILE' });
    const connection = await other.network.connect(address);
    await new Promise((onClose) => connection.start({ onData() {}, onDrain() {}, onClose }));
    file.close();
    assert.equal(descriptors.free(), 1);
  });
});
