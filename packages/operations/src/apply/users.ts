/** Plans SCRAM users. Brokers return no hash, so a password is compared by logging in with it. */
import {
  AuthenticationError,
  Client,
  isBrokerError,
  type ScramMechanismName,
} from '@odradek/client/any-world';
import { callerOf } from './caller.ts';
import { changeLines, type Planning } from './plan.ts';
import type { UserResource } from './resources.ts';

export async function planUsers(users: readonly UserResource[], planning: Planning): Promise<void> {
  const { admin, plan, pruning } = planning;
  if (users.length === 0 && !pruning.has('users')) return;
  const how = { signal: planning.signal };
  const existing = (await admin.describeScramUsers(undefined, how)).flatMap(
    ({ name, credentials }) => credentials.map((each) => ({ name, ...each })),
  );
  for (const user of users) {
    const own = existing.filter(({ name }) => name === user.name);
    for (const mechanism of user.mechanisms) {
      const current = own.find((each) => each.mechanism === mechanism);
      await planCredential(user, mechanism, current?.iterations, planning);
    }
    for (const { name, mechanism } of own) {
      if (user.mechanisms.includes(mechanism) || pruning.covers('users', name)) continue;
      plan.notes.push(
        `keep the ${mechanism} password of user ${name} (--prune users=${name} deletes it)`,
      );
    }
  }
  const declared = new Map(users.map(({ name, mechanisms }) => [name, mechanisms]));
  const caller = callerOf(planning.connection);
  const { sasl } = planning.connection;
  const isKept = (name: string): boolean => name === caller && sasl !== undefined;
  for (const { name, mechanism } of pruning.undeclared('users', plan, {
    all: existing,
    nameOf: (each) => each.name,
    isDeclared: (each) => declared.get(each.name)?.includes(each.mechanism) === true,
    isKept: (each) => isKept(each.name),
  })) {
    if (isKept(name)) {
      plan.notes.push(`keep user ${name} (${mechanism}), who runs this command`);
      continue;
    }
    plan.deletions.push({
      title: `delete user ${name} (${mechanism})`,
      run: () => admin.alterScramUsers([{ name, mechanism, password: null }], how),
    });
  }
}

async function planCredential(
  user: UserResource,
  mechanism: ScramMechanismName,
  iterationsNow: number | undefined,
  planning: Planning,
): Promise<void> {
  const { admin, plan, connection, signal } = planning;
  const { name, password, iterations } = user;
  const run = () => admin.alterScramUsers([{ name, mechanism, password, iterations }], { signal });
  if (iterationsNow === undefined)
    return void plan.changes.push({ title: `create user ${name} (${mechanism})`, run });
  const comparison = await comparePassword(user, mechanism, planning);
  const details = [
    ...(iterationsNow === iterations ? [] : changeLines('iterations', iterationsNow, iterations)),
    ...{
      same: [],
      other: ['+ password=[hidden]'],
      unknown: [`the password is set again: this listener has no ${mechanism} login to compare it`],
    }[comparison],
  ];
  if (details.length === 0) return;
  const step = { title: `change user ${name} (${mechanism})`, details, run };
  const isOwn = callerOf(connection) === name && connection.sasl?.mechanism === mechanism;
  if (!isOwn || comparison === 'same') plan.changes.push(step);
  else
    plan.lastChanges.push({ ...step, warnings: ['the next run must log in with this password'] });
}

async function comparePassword(
  { name: username, password }: UserResource,
  mechanism: ScramMechanismName,
  { connection, world, signal }: Planning,
): Promise<'same' | 'other' | 'unknown'> {
  if (connection.sasl === undefined) return 'unknown';
  const sasl = { mechanism, username, password };
  await using client = new Client(world, { ...connection, sasl });
  try {
    // Needs no permission.
    await client.admin().describeTopics([], { signal });
    return 'same';
  } catch (error) {
    if (!(error instanceof AuthenticationError)) throw error;
    return isBrokerError(error.cause, 'UNSUPPORTED_SASL_MECHANISM') ? 'unknown' : 'other';
  }
}
