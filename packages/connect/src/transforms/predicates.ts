/** Predicates, which choose the records that a transform applies to. */
import { isNull } from '../data/values.ts';
import { type Predicate, predicate } from '../plugin/plugin.ts';
import { setting } from '../plugin/settings.ts';
import { PACKAGE } from './key-or-value.ts';
import { byTopic } from './routers.ts';

export const predicates: readonly Predicate[] = [
  predicate({
    name: `${PACKAGE}.predicates.HasHeaderKey`,
    summary: 'Records with a header.',
    settings: { name: setting.string('The name of the header.') },
    create:
      ({ name }) =>
      ({ headers = [] }) =>
        headers.some(({ key }) => key === name),
  }),
  predicate({
    name: `${PACKAGE}.predicates.RecordIsTombstone`,
    summary: 'Records without a value.',
    settings: {},
    create:
      () =>
      ({ value }) =>
        isNull(value),
  }),
  predicate({
    name: `${PACKAGE}.predicates.TopicNameMatches`,
    summary: 'Records of some topics.',
    settings: {
      pattern: setting.pattern('A regular expression that the whole topic name must match.'),
    },
    create: ({ pattern }) => {
      const matches = byTopic((topic) => pattern.testExact(topic));
      return ({ topic }) => matches(topic);
    },
  }),
];
