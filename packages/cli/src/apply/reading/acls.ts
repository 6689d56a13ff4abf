/** The `acls` of a resource file. An item means what the same options of `acls add` mean. */

import { type AclEntry, aclWords } from '@odradek/client';
import { aclText } from '@odradek/operations/apply';
import { entriesOf } from '../../access/acls.ts';
import type { Fields } from './fields.ts';
import type { Acl } from './resources.ts';

const resourceKeys = ['topic', 'group', 'transactionalId', 'cluster', 'delegationToken', 'user'];
const keys = [
  ...['principal', ...resourceKeys],
  ...['patternType', 'operations', 'roles', 'permission', 'host'],
];
const operations = aclWords.operations
  .filter((word) => word !== 'any')
  .map((word) => word.replace(/(?:^|_)(.)/g, (_, letter: string) => letter.toUpperCase()));
/** Which resources each role needs, and which it may have. */
const roles = {
  producer: { needs: ['topic'], uses: ['topic', 'transactionalId'] },
  consumer: { needs: ['topic', 'group'], uses: ['topic', 'group'] },
};

export function readAcls(document: Fields): Acl[] {
  return document.list('acls', 'an ACL', keys).flatMap((fields) => {
    const place = fields.place();
    return entriesIn(fields).map((entry) => ({ name: aclText(entry), place, entry }));
  });
}

function entriesIn(fields: Fields): AclEntry[] {
  fields.require('principal');
  const principals = fields.texts('principal') ?? [];
  for (const principal of principals.filter((each) => !/^[A-Z]\w*:\S/.test(each)))
    fields.refuse(`${principal} is not a principal such as User:ann`, 'principal');
  const permission = fields.choice('permission', ['allow', 'deny']) ?? 'allow';
  const chosen = fields.choices('roles', ['producer', 'consumer']) ?? [];
  const patternType = fields.choice('patternType', ['literal', 'prefixed']) ?? 'literal';
  const names = (key: string): string[] => {
    const all = fields.texts(key) ?? [];
    if (all.some((name) => name.includes('*') && (name !== '*' || patternType === 'prefixed')))
      fields.refuse(`* only works alone: for a prefix, omit it and set patternType: prefixed`, key);
    const illegal = key === 'topic' && all.find((name) => /[^\w.*-]/.test(name));
    if (illegal)
      fields.refuse(`no topic can be named ${illegal}: use a-z, A-Z, 0-9, . _ and -`, key);
    return all;
  };
  const options = {
    topic: names('topic'),
    group: names('group'),
    'transactional-id': names('transactionalId'),
    'delegation-token': names('delegationToken'),
    'user-principal': names('user'),
    cluster: fields.boolean('cluster') ?? false,
    'resource-pattern-type': patternType,
    [`${permission}-principal`]: principals,
    [`${permission}-host`]: fields.texts('host') ?? ['*'],
    operation: fields.choices('operations', operations) ?? [],
    producer: chosen.includes('producer'),
    consumer: chosen.includes('consumer'),
  };
  const given = resourceKeys.filter((key) =>
    key === 'cluster' ? options.cluster : fields.has(key),
  );
  const mistake =
    fields.has('operations') === fields.has('roles')
      ? 'an ACL needs either operations or roles'
      : resourceMistake(given, chosen);
  if (mistake !== undefined) return fields.refuse(mistake) ?? [];
  // Each of these has been refused with its own line.
  const isIncomplete =
    principals.length === 0 ||
    options.operation.length + chosen.length === 0 ||
    given.some((key) => key !== 'cluster' && fields.texts(key)?.length === 0);
  return isIncomplete ? [] : entriesOf(options);
}

function resourceMistake(
  given: readonly string[],
  chosen: readonly (keyof typeof roles)[],
): string | undefined {
  if (given.length === 0) return `an ACL needs a resource: ${resourceKeys.join(', ')}`;
  for (const role of chosen) {
    const missing = roles[role].needs.find((key) => !given.includes(key));
    if (missing !== undefined) return `the role ${role} needs ${missing}`;
  }
  const unused = given.find((key) => !chosen.some((role) => roles[role].uses.includes(key)));
  if (chosen.length === 0 || unused === undefined) return undefined;
  return `these roles grant nothing on ${unused}: give it an ACL of its own, with operations`;
}
