/**
 * The common part of `kafka-share-groups.sh` and `kafka-streams-groups.sh`: checks of options, and
 * selecting and listing groups.
 */
import type { Admin } from '@odradek/client';
import { ResetProblem } from '@odradek/operations/offsets';
import { wholeNumber } from '../command-line/arguments.ts';
import { withClient } from '../connecting/client.ts';
import type { Context } from '../process/context.ts';
import type { GroupChoice } from './group-options.ts';
import { failureText } from './java-errors.ts';
import { connectionOf, refuseTogether, requireOptions, ToolFailure, ToolMistake } from './tool.ts';

export interface GroupKind {
  readonly type: 'share' | 'streams';
  readonly states: readonly string[];
}

const actions = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'] as const;

type Choice = GroupChoice & { readonly topology?: boolean | undefined };
type View = 'members' | 'offsets' | 'state' | 'topology';

/** Checks the options that both tools have. `views` are what `--describe` can show. */
export function checkChoice(chosen: Choice, views: readonly View[]): void {
  const isListOrDescribe = chosen.list === true || chosen.describe === true;
  const unavailable = [
    ...(chosen.describe === true ? [] : (['members', 'offsets', 'topology', 'verbose'] as const)),
    ...(isListOrDescribe ? [] : (['state'] as const)),
  ].filter((name) => chosen[name] !== undefined);
  if (unavailable.length > 0) {
    const names = unavailable.join(', ');
    throw new ToolFailure(
      `Option(s) [${names}] are unavailable given other options on the command line`,
    );
  }
  requireOptions(chosen, ['bootstrap-server']);
  if (chosen.describe === true) checkDescribe(chosen, views);
  if (chosen['reset-offsets'] === true) checkExecution(chosen);
}

export function checkActions(chosen: GroupChoice, names: string): void {
  refuseTogether(chosen, 'group', ['all-groups', 'list']);
  if (actions.filter((action) => chosen[action] === true).length === 1) return;
  throw new ToolMistake(`Command must include exactly one action: ${names}.`);
}

/** Throws a `ToolMistake` with Kafka's message if none of the options is given. */
export function requireOneOf(
  chosen: Readonly<Record<string, unknown>>,
  action: string,
  names: readonly string[],
): void {
  if (names.some((name) => chosen[name] !== undefined)) return;
  throw new ToolMistake(`Option [${action}] takes one of these options: ${bracketed(names)}`);
}

export function bracketed(names: readonly string[]): string {
  return names.map((name) => `[${name}]`).join(', ');
}

function checkDescribe(chosen: Choice, views: readonly View[]): void {
  requireOneOf(chosen, 'describe', ['all-groups', 'group']);
  if (views.filter((view) => chosen[view] !== undefined).length > 1) {
    throw new ToolMistake(
      `Option [describe] takes at most one of these options: ${bracketed(views)}`,
    );
  }
  if (chosen.state !== undefined && chosen.state !== '') {
    throw new ToolMistake('Option [describe] does not take a value for [state]');
  }
}

function checkExecution(chosen: GroupChoice): void {
  const { execute = false, 'dry-run': isDry = false } = chosen;
  if (execute && isDry) {
    throw new ToolMistake('Option [reset-offsets] only accepts one of [execute] and [dry-run]');
  }
  if (!execute && !isDry) {
    throw new ToolMistake('Option [reset-offsets] takes the option: [execute] or [dry-run]');
  }
}

/** Runs an action, which may return an exit status. If it fails, prints the error and returns `failureStatus`. */
export async function runAction(
  { type }: GroupKind,
  { chosen, context }: { readonly chosen: GroupChoice; readonly context: Context },
  failureStatus: number,
  action: (admin: Admin) => Promise<number | void>,
): Promise<number> {
  const { timeout } = chosen;
  const limit = timeout === undefined ? {} : { callTimeoutMs: wholeNumber('timeout', timeout) };
  const task = async (admin: Admin): Promise<number> => {
    try {
      return (await action(admin)) ?? 0;
    } catch (error) {
      if (error instanceof ResetProblem) throw new ToolMistake(error.message);
      if (error instanceof ToolMistake || error instanceof ToolFailure) throw error;
      const why = failureText(error);
      context.print(`\nError: Executing ${type} group command failed due to ${why}`);
      return failureStatus;
    }
  };
  return withClient(connectionOf(chosen), (client) => task(client.admin()), limit);
}

/** The given groups, or all of this type. */
export async function chosenGroups(
  admin: Admin,
  { type }: GroupKind,
  chosen: GroupChoice,
): Promise<readonly string[]> {
  if (chosen['all-groups'] !== true) return [...new Set(chosen.group)];
  return (await admin.listGroups({ types: [type] })).map(({ id }) => id);
}

export async function listGroups(
  admin: Admin,
  kind: GroupKind,
  { state }: GroupChoice,
  context: Context,
): Promise<void> {
  const states = state === undefined || state === '' ? [] : statesOf(state, kind);
  const listings = await admin.listGroups({ types: [kind.type], states });
  if (state === undefined) {
    for (const { id } of listings) context.print(id);
    return;
  }
  const width = Math.max(15, ...listings.map(({ id }) => id.length));
  context.print(`${'GROUP'.padEnd(width)} STATE`);
  for (const group of listings) context.print(`${group.id.padEnd(width)} ${group.state}`);
}

/** Ignores upper and lower case. */
function statesOf(list: string, { states }: GroupKind): readonly string[] {
  return list.split(',').map((text) => {
    const name = text.trim().toLowerCase();
    const state = states.find((each) => each.toLowerCase() === name);
    if (state !== undefined) return state;
    throw new ToolMistake(`Invalid state list '${list}'. Valid states are: ${states.join(', ')}`);
  });
}
