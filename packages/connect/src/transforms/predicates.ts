/** Predicates, which choose the records that a transform applies to. */
import { isNull } from '../data/values.ts';
import { type Predicate, predicate } from '../plugin/plugin.ts';
import { setting } from '../plugin/settings.ts';
import { PACKAGE } from './key-or-value.ts';
import { byTopic } from './routers.ts';

export const predicates: readonly Predicate[] = [
  predicate({
    name: `${PACKAGE}.predicates.HasHeaderKey`,
    summary: 'Matches records that have a header with the given name.',
    settings: { name: setting.string('The name of the header.') },
    create:
      ({ name }) =>
      ({ headers = [] }) =>
        headers.some(({ key }) => key === name),
  }),
  predicate({
    name: `${PACKAGE}.predicates.RecordIsTombstone`,
    summary: 'Matches tombstones, which are records whose value is null.',
    settings: {},
    create:
      () =>
      ({ value }) =>
        isNull(value),
  }),
  predicate({
    name: `${PACKAGE}.predicates.TopicNameMatches`,
    summary: 'Matches records whose topic name matches a regular expression.',
    settings: {
      pattern: setting.pattern('A regular expression that the whole topic name must match.'),
    },
    create: ({ pattern }) => {
      const matches = byTopic((topic) => pattern.testExact(topic));
      return ({ topic }) => matches(topic);
    },
  }),
];
