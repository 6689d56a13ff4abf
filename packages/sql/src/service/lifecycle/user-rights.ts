/** What a user may do with a view follows from the user's rights on its topic. The cluster tells those. */
import { type Admin, isBrokerError } from '@odradek/client';
import { nearestName, some } from '@odradek/world/text';
import { plainViewName, unreadableView } from '../../catalog/plain-views.ts';
import type { CatalogContents } from '../../catalog/stored-catalog.ts';
import type { StoredView } from '../../catalog/stored-view.ts';
import { allows, topicNamed } from '../../catalog/topics.ts';
import type { NamedView } from '../../engine/view-commands.ts';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { quotedName } from '../../model/types.ts';
import { kindWords } from '../../model/view-status.ts';

const operationNames = { read: 'Read', write: 'Write', delete: 'Delete' };

/** A view whose topic is gone has failed, which all who could see the topic must learn. */
async function maySee(admin: Admin, view: string): Promise<boolean> {
  const topic = await topicNamed(admin, view);
  return topic === 'missing' || (topic !== 'hidden' && allows(topic, 'read'));
}

export async function visibleNames(admin: Admin, names: Iterable<string>): Promise<string[]> {
  const all = [...names].sort();
  const visible = await Promise.all(all.map((name) => maySee(admin, name)));
  return all.filter((_, index) => visible[index]);
}

/** If the topic is gone, the right to create it takes the place of all others. */
export async function demand(
  admin: Admin,
  name: string,
  operation: keyof typeof operationNames,
  deed: string,
): Promise<void> {
  const topic = await topicNamed(admin, name);
  if (topic === 'missing') return demandCreation(admin, name, deed);
  if (topic === 'hidden' || !allows(topic, operation))
    throw refusal(deed, operationNames[operation], name);
}

export async function demandCreation(admin: Admin, name: string, deed: string): Promise<void> {
  try {
    await admin.createTopics([{ name }], { validateOnly: true });
  } catch (error) {
    if (isBrokerError(error, 'TOPIC_AUTHORIZATION_FAILED')) throw refusal(deed, 'Create', name);
    if (!isBrokerError(error, 'TOPIC_ALREADY_EXISTS')) throw error;
  }
}

export function refusal(deed: string, operation: string, topic: string): SqlError {
  return new SqlError(
    sqlStates.notPermitted,
    `You may not ${deed}. That needs an ACL that allows ${operation} on the topic ${topic}.`,
  );
}

/** The exact name comes before one in another case. A view whose topic the user cannot see does not exist. */
export async function findView(
  admin: Admin,
  { views, unreadableViews, plainViews }: CatalogContents,
  { name, kind }: NamedView,
): Promise<StoredView | undefined> {
  const names = [...views.keys(), ...unreadableViews.keys()];
  const found = names.includes(name)
    ? name
    : names.find((each) => each.toLowerCase() === name.toLowerCase());
  if (found === undefined) {
    const plain = plainViewName(plainViews, [name]);
    if (plain === undefined || (await topicNamed(admin, plain)) === 'hidden') return undefined;
    throw otherKind(plain, 'VIEW', kindWords[kind]);
  }
  if ((await topicNamed(admin, found)) === 'hidden') return undefined;
  const view = views.get(found);
  if (view === undefined) throw unreadableView(found);
  if (view.kind === kind) return view;
  throw otherKind(found, kindWords[view.kind], kindWords[kind]);
}

export function otherKind(name: string, is: string, isNot: string): SqlError {
  return new SqlError(sqlStates.invalidStatement, `${name} is a ${is}, and not a ${isNot}.`);
}

/** Ends a sentence about other views with the names of those that the user may see. */
export async function listOf(admin: Admin, names: readonly string[]): Promise<string> {
  const visible = await visibleNames(admin, names);
  const which = visible.length > 0 ? `: ${some(visible)}` : '';
  return `${which}${visible.length < names.length ? ' (you may not see all of them)' : ''}.`;
}

export async function unknownView(
  admin: Admin,
  { views, plainViews }: CatalogContents,
  name: string,
): Promise<SqlError> {
  const names = await visibleNames(admin, [...views.keys(), ...plainViews.keys()]);
  const similar = nearestName(name, names);
  const advice = similar ? `Did you mean ${quotedName(similar)}?` : 'SHOW VIEWS lists the views.';
  return new SqlError(
    sqlStates.unknownTable,
    `The view ${name} does not exist, or you may not see it. ${advice}`,
  );
}
