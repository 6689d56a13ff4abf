/** `kafka-reassign-partitions --execute` and `--cancel`. */
import { setTimeout as pause } from 'node:timers/promises';
import { type Admin, type ClientError, type ReplicaToMove } from '@odradek/client';
import type { Context } from '../process/context.ts';
import { failuresOf, javaMessage } from './java-errors.ts';
import { currentDirectories, placementsOf } from './reassign-partitions-generate.ts';
import {
  byPartition,
  checkPlan,
  nameOf,
  type Plan,
  planText,
  replicaName,
} from './reassign-partitions-plan.ts';
import {
  clearThrottles,
  plural,
  throttleDirectories,
  throttleMoves,
} from './reassign-partitions-throttles.ts';
import { directoryStates } from './reassign-partitions-verify.ts';
import { ToolFailure } from './tool.ts';

interface ExecuteChoice {
  /** Allows reassignments even if others are in progress. */
  readonly isAdditional: boolean;
  /** In bytes per second; negative means no limit. */
  readonly throttle: number;
  readonly directoryThrottle: number;
  readonly timeoutMs: number;
  readonly mayChangeReplicaCount: boolean;
}

/** Is printed without `Error: ` before it. */
export class TerseFailure extends ToolFailure {}

const POLL_MS = 100;

export async function execute(
  admin: Admin,
  plan: Plan,
  choice: ExecuteChoice,
  context: Context,
): Promise<void> {
  checkPlan(plan);
  const wanted = plan.placements.toSorted(byPartition);
  const ongoing = await admin.listReassignments();
  if (ongoing.length > 0 && !choice.isAdditional) {
    throw new TerseFailure(
      'Cannot execute because there is an existing partition assignment.  Use --additional to ' +
        'override this and create a new partition assignment in addition to the existing one. ' +
        'The --additional flag can also be used to change the throttle by resubmitting the ' +
        'current reassignment.',
    );
  }
  const brokers = (await admin.describeCluster()).brokers.map(({ id }) => id);
  const unknown = wanted
    .flatMap(({ replicas }) => replicas)
    .toSorted((a, b) => a - b)
    .find((id) => !brokers.includes(id));
  if (unknown !== undefined) throw new ToolFailure(`Unknown broker id ${unknown}`);
  const current = await placementsOf(admin, wanted);
  const text = planText(current, await currentDirectories(admin, current, brokers));
  context.print(
    `Current partition replica assignment\n\n${text}\n\n` +
      'Save this to use as the --reassignment-json-file option during rollback',
  );
  if (choice.throttle >= 0 || choice.directoryThrottle >= 0) {
    context.print(
      'Warning: You must run --verify periodically, until the reassignment completes, to ensure ' +
        'the throttle is removed.',
    );
  }
  if (choice.throttle >= 0) {
    await throttleMoves(admin, choice.throttle, { current, ongoing, wanted }, context);
  }
  if (choice.directoryThrottle >= 0) {
    await throttleDirectories(admin, choice.directoryThrottle, plan, context);
  }
  const names = wanted.map(nameOf);
  const allowReplicationFactorChange = choice.mayChangeReplicaCount;
  const refusals = await failuresOf(
    admin.alterReassignments(wanted, { allowReplicationFactorChange }),
    names,
  );
  if (refusals.size > 0) {
    throw new TerseFailure(`Error reassigning partition(s):\n${linesOf(names, refusals)}`);
  }
  context.print(
    `Successfully started partition reassignment${plural(names)} for ${names.join(',')}`,
  );
  await moveDirectories(admin, plan.directories, choice.timeoutMs, context);
}

export async function cancel(
  admin: Admin,
  plan: Plan,
  choice: { readonly preserveThrottles: boolean; readonly timeoutMs: number },
  context: Context,
): Promise<void> {
  const partitions = plan.placements.map(({ topic, partition }) => ({ topic, partition }));
  const moving = (await admin.listReassignments({ partitions }))
    .filter(({ addingReplicas: to, removingReplicas: from }) => to.length + from.length > 0)
    .toSorted(byPartition);
  const names = moving.map(nameOf);
  if (moving.length === 0) {
    context.print('None of the specified partition reassignments are active.');
  } else {
    const back = moving.map(({ topic, partition }) => ({ topic, partition, replicas: null }));
    const refusals = await failuresOf(admin.alterReassignments(back), names);
    if (refusals.size > 0) {
      const which = refusals.size === 1 ? '' : 's';
      throw new TerseFailure(
        `Error cancelling partition reassignment${which} for:\n${linesOf(names, refusals)}`,
      );
    }
    context.print(
      `Successfully cancelled partition reassignment${plural(names)} for: ${names.join(',')}`,
    );
  }
  const back = (await directoryStates(admin, plan.directories)).flatMap(
    ({ replica, movingFrom: directory }) =>
      directory === undefined ? [] : [{ ...replica, directory }],
  );
  if (back.length > 0) await moveDirectories(admin, back, choice.timeoutMs, context);
  // Kafka's tool prints no newline here, and scripts may rely on that.
  else await context.write(Buffer.from('None of the specified partition moves are active.'));
  if (!choice.preserveThrottles) await clearThrottles(admin, plan.placements, context);
}

/**
 * A broker accepts the directory of a new replica only after it knows the reassignment. So retry.
 */
async function moveDirectories(
  admin: Admin,
  replicas: readonly ReplicaToMove[],
  timeoutMs: number,
  context: Context,
): Promise<void> {
  const startMs = performance.now();
  let pending = replicas.toSorted((a, b) => a.broker - b.broker || byPartition(a, b));
  while (pending.length > 0) {
    const names = pending.map(failureName);
    const refusals = await failuresOf(admin.alterReplicaLogDirectories(pending), names);
    const left: ReplicaToMove[] = [];
    for (const replica of pending) {
      const refusal = refusals.get(failureName(replica));
      if (refusal === undefined) {
        const { directory, broker } = replica;
        context.print(
          `Successfully started moving log directory to ${directory} for replica ` +
            `${nameOf(replica)} with broker ${broker} `,
        );
      } else if ('error' in refusal && refusal.error === 'REPLICA_NOT_AVAILABLE') {
        left.push(replica);
      } else {
        const isUnknown = 'error' in refusal && refusal.error === 'LOG_DIR_NOT_FOUND';
        const cause = isUnknown
          ? `${replica.directory} is not one of the broker's log.dirs. Write it as \`odradek log dirs\` shows it.`
          : refusal.message;
        throw new ToolFailure(`Failed to alter dir for ${replicaName(replica)}\n${cause}`);
      }
    }
    pending = left;
    if (pending.length === 0) return;
    if (performance.now() - startMs >= timeoutMs) {
      throw new TerseFailure(
        `Timed out before log directory move${plural(pending)} could be started for: ` +
          pending.map(replicaName).join(','),
      );
    }
    await pause(POLL_MS, undefined, { signal: context.signal });
  }
}

/** The name that the client uses in its errors. */
function failureName(replica: ReplicaToMove): string {
  return `${nameOf(replica)} of ${replica.broker}`;
}

function linesOf(names: readonly string[], refusals: ReadonlyMap<string, ClientError>): string {
  return names
    .filter((name) => refusals.has(name))
    .map((name) => `${name}: ${javaMessage(refusals.get(name))}`)
    .join('\n');
}
