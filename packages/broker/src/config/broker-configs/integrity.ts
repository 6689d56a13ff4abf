/** Settings of the background check for damaged logs, and of their repair. Kafka has neither. */

import { boolean, list, long } from '@odradek/world/settings';
import { atLeast, type Validator } from '@odradek/world/settings/validators';
import { invalidValue } from '@odradek/world/settings/values';

const places: Validator = {
  text: 'TOPIC:PARTITION:FIRST-LAST:TOPIC_ID,…',
  removesDuplicates: false,
  check: (name, value) => {
    const isValid =
      Array.isArray(value) &&
      value.every((place) => /^[\w.-]+:\d+:\d+-\d+:[\w-]{22}$/.test(String(place)));
    if (!isValid)
      throw invalidValue(
        name,
        String(value),
        'must be a list of TOPIC:PARTITION:FIRST-LAST:TOPIC_ID',
      );
  },
};

export const integrityConfigs = {
  'log.check.enable': boolean(true, 'MEDIUM', {
    internal: true,
    update: 'cluster-wide',
    documentation:
      'Whether a broker reads its logs in the background to find damage, and compares them with the ' +
      'other replicas. Damage that readers find is repaired in any case.',
  }),
  'log.check.interval.ms': long(604_800_000, 'LOW', {
    internal: true,
    update: 'cluster-wide',
    valid: atLeast(1),
    documentation:
      'The time from the start of one check of all logs to the start of the next. The first one ' +
      'starts ten minutes after the broker, or after this time if it is shorter.',
  }),
  'log.check.max.bytes.per.second': long(8_388_608, 'LOW', {
    internal: true,
    update: 'cluster-wide',
    valid: atLeast(65_536),
    documentation: 'How fast the background check of a broker reads.',
  }),
  'log.repair.accept.loss': list([], 'LOW', {
    internal: true,
    update: 'cluster-wide',
    valid: places,
    documentation:
      "Damaged ranges, as the broker's error names them, whose records are given up if no running " +
      'replica has them. Readers then continue behind the range.',
  }),
};
