/** The rules that every sink keeps. */
import { demandNoDifferences, differences } from './comparison.ts';
import { type Contract, contractOf, type Definition } from './contract.ts';
import { conversionsOf, throughTopic } from './conversions.ts';
import { numberedRows, type Row, shifted } from './rows.ts';
import { complaintOf, duringOutage, endsTask, type Scene, waitFor } from './scene.ts';
import { demandValid, settingChecks } from './setting-checks.ts';
import { SinkRun } from './sink-run.ts';
import type { SinkCheckId, SinkSubject } from './subject.ts';
import { demandNoTrace } from './traces.ts';

type SinkScene = Scene<SinkSubject>;

const definitions: Record<SinkCheckId, Definition<SinkSubject>> = {
  restart: { name: 'a crash loses nothing that was committed', run: checkRestart },
  outage: { name: 'an outage loses nothing', needs: 'interrupt', run: checkOutage },
  replaced: {
    name: 'a replacement is written to or reported',
    needs: 'replace',
    run: checkReplaced,
  },
  recreated: { name: 'a recreated topic is written or reported', run: checkRecreated },
  values: { name: 'values arrive unchanged, or are refused', run: checkValues },
  ...settingChecks,
  status: {
    name: 'the status shows an outage while it lasts',
    needs: 'interrupt',
    run: checkStatus,
  },
  trial: {
    name: 'a trial leaves no trace',
    needs: 'describe',
    // `connect try` validates a sink, and never opens it.
    run: (scene) => demandNoTrace(scene, () => demandValid(scene)),
  },
};

export function sinkContract(subject: SinkSubject): Contract {
  return contractOf<SinkCheckId, SinkSubject>(subject, definitions);
}

async function checkRestart(scene: SinkScene): Promise<void> {
  await using run = new SinkRun(scene);
  for (const row of numberedRows(1, 3)) run.append(row);
  await run.attempt();
  await run.crash();
  await run.send(numberedRows(4, 6));
  await run.crash();
  await run.find(numberedRows(1, 6), 'after a crash');
}

async function checkOutage(scene: SinkScene): Promise<void> {
  await using run = new SinkRun(scene);
  await sendThroughOutage(scene, run);
  await run.find(numberedRows(1, 6), 'after an outage');
}

async function checkStatus(scene: SinkScene): Promise<void> {
  await using run = new SinkRun(scene);
  if (!(await sendThroughOutage(scene, run)))
    throw new Error('the sink neither fails nor calls setProblem during an outage');
  await waitFor(scene, () => complaintOf(run.harness.problems));
}

/** Returns whether the outage has shown. It ends when it does, since a write may wait for that. */
async function sendThroughOutage(scene: SinkScene, run: SinkRun): Promise<boolean> {
  await run.send(numberedRows(1, 3));
  run.failures.length = 0;
  let sending: Promise<void> | undefined;
  let hasShown = false;
  await duringOutage(scene, async () => {
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
    };
    sending = run.send(numberedRows(4, 6));
    sending.then(end, end);
    await waitFor(scene, () => {
      hasShown = run.failures.length + run.harness.problems.size > 0;
      return hasShown || hasEnded
        ? undefined
        : 'a write waits during an outage, without setProblem';
    });
  });
  await sending;
  return hasShown;
}

async function checkReplaced(scene: SinkScene): Promise<void> {
  await using run = new SinkRun(scene);
  await run.send(numberedRows(1, 3));
  await scene.subject.replace?.(scene.place);
  if (await isReported(run, numberedRows(4, 6))) return;
  await run.find(numberedRows(4, 6), 'in the replacement');
}

async function checkRecreated(scene: SinkScene): Promise<void> {
  await using run = new SinkRun(scene);
  await run.send(numberedRows(1, 3));
  await run.crash();
  run.recreateTopic();
  if (await isReported(run, numberedRows(4, 6))) return;
  await run.find(numberedRows(1, 6), 'after their offsets were used twice');
}

/** Sends the rows, and returns whether the task has failed permanently or has a problem. */
async function isReported(run: SinkRun, rows: readonly Row[]): Promise<boolean> {
  try {
    await run.send(rows);
    return run.harness.problems.size > 0;
  } catch (error) {
    if (endsTask(error)) return true;
    throw error;
  }
}

async function checkValues(scene: SinkScene): Promise<void> {
  const properties = { ...scene.properties, 'errors.tolerance': 'all' };
  await using run = new SinkRun({ ...scene, properties });
  const rowsByConverter = new Map<string, readonly Row[]>();
  const sent: Row[] = [];
  for (const [name, conversion] of await conversionsOf(scene.subject)) {
    const fitting = scene.values.filter((row) => !conversion.leavesOut?.(row));
    const rows = shifted(fitting, 1000 * rowsByConverter.size);
    rowsByConverter.set(name, rows);
    for (const row of rows) {
      const read = await throughTopic(conversion, run.valueFor(row), `${scene.place.name}_${name}`);
      if (read === undefined) continue;
      run.append(row, read);
      sent.push(row);
    }
  }
  await run.commitAll();
  const rejected = new Set(run.harness.rejected.map(({ record }) => record.key));
  const taken = sent.filter(({ id }) => !rejected.has(id));
  const found = await run.find(taken, `without a rejection (seed ${scene.seed})`);
  const lines = [...rowsByConverter].flatMap(([name, rows]) =>
    differences(rows, found).map((line) => `${name}: ${line}`),
  );
  demandNoDifferences(lines, scene.seed);
}
