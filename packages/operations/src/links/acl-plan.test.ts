/** Histories of two clusters with links between them, judged by an authorizer that shares no code with the plan. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { AclEntry } from '@odradek/client/any-world';
import { parseConfig } from '@odradek/world/settings';
import * as fc from 'fast-check';
import { type AclPlan, type AclSituation, aclKey, planAcls } from './acl-plan.ts';
import { linkSettings } from './settings.ts';
import { aclChoiceOf } from './sync-acls.ts';

const TOPICS = ['a', 'ab', 'b'];
const ROLE = 'RedpandaRole:interns';

const requests = ['User:ann', 'User:bob'].flatMap((user) =>
  ['10.0.0.1', '10.0.0.2'].flatMap((address) =>
    ['read', 'write', 'describe'].flatMap((operation) =>
      [...TOPICS.map((name) => ['topic', name]), ['group', 'a'], ['group', 'b']].map(
        ([type = '', name = '']) => ({ user, address, operation, type, name }),
      ),
    ),
  ),
);
type Request = (typeof requests)[number];

/** Bob has the role, where there are roles. */
function may(acls: Iterable<AclEntry>, asked: Request, hasRoles = false): boolean {
  const names = [asked.user, 'User:*', ...(hasRoles && asked.user === 'User:bob' ? [ROLE] : [])];
  const fitting = [...acls].filter(
    (acl) =>
      acl.resourceType === asked.type &&
      names.includes(acl.principal) &&
      ['*', asked.address].includes(acl.host) &&
      (acl.patternType === 'prefixed'
        ? asked.name.startsWith(acl.resourceName)
        : ['*', asked.name].includes(acl.resourceName)),
  );
  const isFor = ({ operation }: AclEntry) => operation === 'all' || operation === asked.operation;
  if (fitting.some((acl) => acl.permission === 'deny' && isFor(acl))) return false;
  return fitting.some(
    (acl) => acl.permission === 'allow' && (isFor(acl) || asked.operation === 'describe'),
  );
}

function entry(text: string): AclEntry {
  const [permission, principal, operation, resourceType, name = '', host = '*'] = text.split(' ');
  const isPrefix = name.length > 1 && name.endsWith('*');
  return {
    ...{ permission, principal, operation, resourceType, host },
    resourceName: isPrefix ? name.slice(0, -1) : name,
    patternType: isPrefix ? 'prefixed' : 'literal',
  } as AclEntry;
}

function choiceOf(settings: Readonly<Record<string, string>> = {}) {
  return aclChoiceOf(parseConfig(linkSettings, { 'bootstrap.servers': '-', ...settings }));
}

function planOf(theirs: readonly string[], more: Partial<AclSituation> = {}): AclPlan {
  return planAcls({
    ...{ theirs: theirs.map(entry), own: [], copied: new Set(), echoes: new Set() },
    ...{ followed: ['a'], promoted: [], hasNumberedUsers: false, ...choiceOf(), ...more },
  });
}

const changesOf = (steps: AclPlan['narrowing']) =>
  steps.flatMap(({ action, acls }) => acls.map((acl) => ({ action, acl })));
const allChangesOf = (plan: AclPlan) => changesOf([...plan.narrowing, ...plan.widening]);
const addedBy = (plan: AclPlan) =>
  allChangesOf(plan).flatMap(({ action, acl }) => (action === 'add' ? acl : []));

/** Only the links give the copy its ACLs, so that all that it allows is their doing. */
class History {
  source = new Map<string, AclEntry>();
  copy = new Map<string, AclEntry>();
  followed = ['a'];
  promoted: string[] = [];
  /** Of the link that runs, and of the one in the other direction. */
  notes = new Set<string>();
  notesBack = new Set<string>();
  readonly #choice: ReturnType<typeof choiceOf>;
  readonly #hasRoles: boolean;

  constructor(choice: ReturnType<typeof choiceOf>, hasRoles: boolean) {
    this.#choice = choice;
    this.#hasRoles = hasRoles;
  }

  /** Is cut off after `changesMax` changes. */
  sync(changesMax = Infinity): void {
    const changes = allChangesOf(this.#plan(this.followed));
    this.#apply(changes.slice(0, changesMax));
    if (changes.length > changesMax) return;
    this.#checkCopied();
    assert.deepEqual(allChangesOf(this.#plan(this.followed)), []);
  }

  link(topic: string): void {
    if (this.followed.includes(topic) || this.promoted.includes(topic)) return;
    this.#apply(changesOf(this.#plan([...this.followed, topic]).narrowing));
    this.followed.push(topic);
    this.#checkCopied();
  }

  promote(topic: string): void {
    if (!this.followed.includes(topic) || this.followed.length === 1) return;
    this.followed = this.followed.filter((each) => each !== topic);
    this.promoted.push(topic);
  }

  /** What the link has never copied is the former source's own, and its operator's to keep or to remove. */
  reverse(): void {
    if (this.#hasRoles) return;
    const kept = [...this.source].filter(([key]) => this.notes.has(key) || this.notesBack.has(key));
    [this.source, this.copy] = [this.copy, new Map(kept)];
    [this.notes, this.notesBack] = [this.notesBack, this.notes];
    [this.followed, this.promoted] = [[...this.followed, ...this.promoted], []];
  }

  /** Also that nothing is missing but what is listed, or what the settings or a promotion leave out. */
  checkComplete(): void {
    const listed = new Set(this.#plan(this.followed).leftOut.map(({ acl }) => aclKey(acl)));
    for (const [key, acl] of this.source) {
      const isPromoted = acl.patternType === 'literal' && this.promoted.includes(acl.resourceName);
      if (isPromoted) continue;
      if (acl.permission === 'deny') assert.ok(this.copy.has(key), key);
      else if (this.#choice.isChosen(acl)) assert.ok(this.copy.has(key) || listed.has(key), key);
    }
  }

  #plan(followed: readonly string[]): AclPlan {
    return planOf([], {
      ...{ theirs: [...this.source.values()], own: [...this.copy.values()] },
      ...{ copied: this.notes.union(this.notesBack), followed, promoted: this.promoted },
      ...this.#choice,
    });
  }

  #apply(changes: ReturnType<typeof changesOf>): void {
    const refused = requests.filter((each) => !may(this.copy.values(), each));
    const closed = refused.filter((each) => this.#isPromoted(each) || !this.#sourceAllows(each));
    for (const { action, acl } of changes) {
      if (action === 'add') this.copy.set(aclKey(acl), acl);
      else this.copy.delete(aclKey(acl));
      this.notes[action === 'add' ? 'add' : 'delete'](aclKey(acl));
      // What a promoted topic keeps may cover another name, until a topic of that name is linked.
      const opened = closed.filter((each) => may(this.copy.values(), each));
      assert.deepEqual(
        opened.filter(
          (each) => this.#isCopied(each) || this.#isPromoted(each) || this.promoted.length === 0,
        ),
        [],
      );
    }
  }

  #checkCopied(): void {
    const allowed = requests.filter(
      (each) => this.#isCopied(each) && may(this.copy.values(), each),
    );
    assert.deepEqual(
      allowed.filter((each) => !this.#sourceAllows(each)),
      [],
    );
  }

  #sourceAllows(request: Request): boolean {
    return may(this.source.values(), request, this.#hasRoles);
  }

  #isCopied({ type, name }: Request): boolean {
    return type === 'group' || this.followed.includes(name);
  }

  #isPromoted({ type, name }: Request): boolean {
    return type === 'topic' && this.promoted.includes(name);
  }
}

const acls = fc
  .tuple(
    fc.constantFrom('allow', 'allow', 'deny'),
    fc.constantFrom('User:ann', 'User:bob', 'User:*', ROLE),
    fc.constantFrom('read', 'write', 'describe', 'all'),
    fc.constantFrom('topic', 'topic', 'topic', 'group'),
    fc.constantFrom(...TOPICS, '*', 'a*', 'ab*', 'b*'),
    fc.constantFrom('*', '*', '10.0.0.1', '10.0.0.2'),
  )
  .map((words) => words.join(' '));
const events = fc.oneof(
  { weight: 5, arbitrary: fc.record({ add: acls }) },
  { weight: 2, arbitrary: fc.record({ remove: fc.nat(), isAtCopy: fc.boolean() }) },
  { weight: 3, arbitrary: fc.record({ sync: fc.constantFrom(1, 2, 3, Infinity, Infinity) }) },
  fc.record({ link: fc.constantFrom(...TOPICS) }),
  fc.record({ promote: fc.constantFrom(...TOPICS) }),
  fc.constant({ reverse: true }),
);
const choices = [{}, {}, { 'acls.include': 'topic;a.*' }, { 'acls.exclude': '.*;User:bob' }].map(
  choiceOf,
);

test('nobody may do to a copy what the source forbids, and no step of a sync opens anything else', async () => {
  const histories = fc.array(events, { maxLength: 40, size: 'max' });
  await fc.assert(
    fc.property(histories, fc.constantFrom(...choices), fc.boolean(), (all, choice, hasRoles) => {
      const history = new History(choice, hasRoles);
      for (const event of all) {
        if ('add' in event) history.source.set(aclKey(entry(event.add)), entry(event.add));
        else if ('remove' in event) {
          const side = event.isAtCopy ? history.copy : history.source;
          side.delete([...side.keys()][event.remove % side.size] ?? '');
        } else if ('sync' in event) history.sync(event.sync);
        else if ('link' in event) history.link(event.link);
        else if ('promote' in event) history.promote(event.promote);
        else history.reverse();
      }
      history.sync();
      history.checkComplete();
    }),
    { seed: 59, numRuns: 400 },
  );
});

test('what is not carried over is listed with its reason', () => {
  const plan = planOf(
    [
      'allow User:ann alter cluster kafka-cluster',
      'allow User:ann any topic a',
      'allow User:ann read topic hr.*',
      'allow User:ann write topic *',
      `deny ${ROLE} read topic a`,
      'allow User:* read topic a',
      'allow User:* write topic a',
      'allow User:12 write topic a',
      'deny User:* write topic b',
    ],
    { promoted: ['b'], hasNumberedUsers: true },
  );
  assert.deepEqual(
    plan.leftOut.map(({ reason }) => reason),
    [
      ...['acl-of-other-kind', 'acl-of-other-kind', 'acl-without-topic', 'acl-of-promoted'],
      ...['acl-of-unknown-principal', 'acl-held-back', 'acl-of-unknown-principal'],
    ],
  );
  assert.deepEqual(
    addedBy(plan),
    [`deny ${ROLE} read topic a`, 'allow User:* write topic a', 'allow User:12 write topic a'].map(
      entry,
    ),
  );
});

test('a number is an ordinary user, except at a source that numbers its users', () => {
  const theirs = ['deny User:12 read topic a', 'allow User:* read topic a'];
  assert.equal(addedBy(planOf(theirs)).length, 2);
  assert.equal(addedBy(planOf(theirs, { hasNumberedUsers: true })).length, 1);
});

test('only a pattern for denials leaves one out, and releases the permissions', () => {
  const theirs = [`deny ${ROLE} read topic a`, 'allow User:* read topic a'];
  const addedWith = (pattern: string) =>
    addedBy(planOf(theirs, choiceOf({ 'acls.exclude': pattern })));
  assert.deepEqual(addedWith(`.*;${ROLE}`), theirs.slice(0, 1).map(entry));
  assert.deepEqual(addedWith(`.*;deny;${ROLE}`), theirs.slice(1).map(entry));
});

test('with links in both directions, an original is neither restored from its copy nor removed', () => {
  const [revoked, fresh] = ['allow User:ann read group a', 'deny User:bob read group a'];
  const keys = new Set([revoked, fresh].map((text) => aclKey(entry(text))));
  const plan = planOf([revoked], { own: [entry(fresh)], copied: keys, echoes: keys });
  assert.deepEqual(allChangesOf(plan), []);
});
