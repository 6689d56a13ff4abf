/** The rules that every source keeps. */
import type { Struct } from '../../data/values.ts';
import { onTrial } from '../source-harness.ts';
import { demandNoDifferences, differences, idOf, missingIds } from './comparison.ts';
import { type Contract, contractOf, type Definition } from './contract.ts';
import { conversionsOf, throughTopic } from './conversions.ts';
import { numberedRows, shifted } from './rows.ts';
import { complaintOf, duringOutage, endsTask, type Scene } from './scene.ts';
import { demandValid, settingChecks } from './setting-checks.ts';
import { SourceRun } from './source-run.ts';
import type { SourceCheckId, SourceSubject } from './subject.ts';
import { demandNoTrace } from './traces.ts';

const OUTAGE_LOOKS = 10;

type SourceScene = Scene<SourceSubject>;

const definitions: Record<SourceCheckId, Definition<SourceSubject>> = {
  restart: { name: 'a restart loses nothing, and does not start over', run: checkRestart },
  crash: { name: 'a crash within a batch loses nothing', run: checkCrash },
  outage: { name: 'an outage loses nothing', needs: 'interrupt', run: checkOutage },
  shorter: {
    name: 'a shorter replacement is read or reported',
    needs: 'replace',
    run: (scene) => checkReplacement(scene, 2),
  },
  longer: {
    name: 'a longer replacement is read or reported',
    needs: 'replace',
    run: (scene) => checkReplacement(scene, 9),
  },
  values: { name: 'values arrive unchanged, or are refused', run: checkValues },
  ...settingChecks,
  status: {
    name: 'the status shows an outage while it lasts',
    needs: 'interrupt',
    run: checkStatus,
  },
  trial: { name: 'a trial leaves no trace', needs: 'describe', run: checkTrial },
};

export function sourceContract(subject: SourceSubject): Contract {
  return contractOf<SourceCheckId, SourceSubject>(subject, definitions);
}

async function checkRestart(scene: SourceScene): Promise<void> {
  await using run = new SourceRun(scene);
  for (const first of [1, 11, 21]) {
    run.records.length = 0;
    await run.pass(
      numberedRows(first, first + 2),
      'that were written while the source was stopped',
    );
    await run.pass(numberedRows(first + 3, first + 4), 'that were written while the source ran');
    await run.commitAndStop();
  }
  // The last rows before a commit may come again, but not those of two runs ago.
  const old = run.arrived.map(idOf).filter((id) => id < 11);
  if (old.length > 0) throw new Error(`the rows ${old} came again after two commits`);
}

async function checkCrash(scene: SourceScene): Promise<void> {
  await using run = new SourceRun(scene);
  // The first crash may be in a snapshot, and the second one is after it.
  for (const first of [1, 11]) {
    const rows = numberedRows(first, first + 5);
    await run.write(rows);
    await run.receive(rows.slice(0, 2), 'before the crash', 1);
    await run.commitAndStop();
    await run.receive(rows, 'after a crash');
  }
}

async function checkOutage(scene: SourceScene): Promise<void> {
  await using run = new SourceRun(scene);
  await run.pass(numberedRows(1, 3), 'before the outage');
  await run.pass(numberedRows(4, 4), 'before the outage');
  await duringOutage(scene, async () => {
    await run.write(numberedRows(5, 7));
    // A source that stays silent fails the check of the status, not this one.
    let looks = 0;
    await run.until(() =>
      run.failures.length > 1 || ++looks === OUTAGE_LOOKS ? undefined : 'the outage goes on',
    );
  });
  await run.receive(numberedRows(5, 7), 'after the outage');
}

async function checkStatus(scene: SourceScene): Promise<void> {
  await using run = new SourceRun(scene);
  const { problems } = run.harness;
  await run.pass(numberedRows(1, 1), 'before the outage');
  await run.until(() => complaintOf(problems));
  run.failures.length = 0;
  await duringOutage(scene, () =>
    run.until(() =>
      run.failures.length + problems.size > 0
        ? undefined
        : 'the source neither fails nor calls setProblem during an outage',
    ),
  );
  await run.pass(numberedRows(2, 2), 'after the outage');
  await run.until(() => complaintOf(problems));
}

async function checkReplacement(scene: SourceScene, count: number): Promise<void> {
  await using run = new SourceRun(scene);
  await run.pass(numberedRows(11, 14), 'before the replacement');
  await run.pass(numberedRows(15, 15), 'before the replacement');
  await run.commitAndStop();
  await scene.subject.replace?.(scene.place);
  const rows = numberedRows(21, 20 + count);
  await run.write(rows);
  await run
    .until(() => {
      const missing = missingIds(rows, run.arrived);
      if (missing.length === 0 || run.harness.problems.size > 0) return undefined;
      return `the rows ${missing} of the replacement are skipped, and the status does not say so`;
    })
    .catch((error: unknown) => {
      if (!endsTask(error)) throw error;
    });
}

async function checkValues(scene: SourceScene): Promise<void> {
  const { subject, values, place, seed } = scene;
  const properties = { ...scene.properties, 'errors.tolerance': 'all' };
  await using run = new SourceRun({ ...scene, properties });
  // What is there at the start and what comes later may be read by different code.
  const later = shifted(values, 1000);
  for (const rows of [values, later]) {
    const rejectedBefore = run.harness.rejected.length;
    await run.write(rows);
    await run.until(() => {
      const missing = missingIds(rows, run.arrived);
      if (missing.length <= run.harness.rejected.length - rejectedBefore) return undefined;
      return `the rows ${missing} have neither arrived nor been rejected (seed ${seed})`;
    });
  }
  const lines: string[] = [];
  for (const [name, conversion] of await conversionsOf(subject)) {
    const arrived: Struct[] = [];
    for (const { value, valueSchema: schema } of run.records) {
      const read = await throughTopic(conversion, { value, schema }, `${place.name}_${name}`);
      const fields = read && run.fieldsOf(read.value);
      if (fields !== undefined) arrived.push(fields);
    }
    const fitting = [...values, ...later].filter((row) => !conversion.leavesOut?.(row));
    lines.push(...differences(fitting, arrived).map((line) => `${name}: ${line}`));
  }
  demandNoDifferences(lines, seed);
}

async function checkTrial(scene: SourceScene): Promise<void> {
  const { subject } = scene;
  const connector = onTrial(subject.connector);
  const rows = numberedRows(1, 1);
  await using run = new SourceRun(scene);
  await run.write(rows);
  await demandNoTrace(scene, async () => {
    await demandValid(scene);
    await using trial = new SourceRun({ ...scene, subject: { ...subject, connector } });
    await trial.receive(rows, 'in the trial');
  });
  await run.receive(rows, 'after a trial had read them');
}
