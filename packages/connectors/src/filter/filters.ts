/** Transforms that drop records by their content. */
import {
  ConfigError,
  DataError,
  isNull,
  setting,
  type Transform,
  transform,
} from '@odradek/connect';
import { GROOVY_ADVICE, groovyCondition } from './groovy-condition.ts';
import { jsonPathCondition } from './json-path.ts';

function confluentFilter(part: 'key' | 'value'): Transform {
  return transform({
    name: `io.confluent.connect.transforms.Filter$${part === 'key' ? 'Key' : 'Value'}`,
    summary: 'Keeps or drops the records that match [a JSONPath](#conditions).',
    settings: {
      'filter.condition': setting.parsed(jsonPathCondition)(
        "The condition as a JSONPath expression, such as `$[?(@.state == 'paid')]`.",
      ),
      'filter.type': setting.oneOf('include', 'exclude')('What happens to a record that matches.'),
      'missing.or.null.behavior': setting.oneOf(
        'fail',
        'include',
        'exclude',
      )(
        'What to do with a record whose data is null, or lacks the path that precedes `[?(…)]` in the condition.',
        'fail',
      ),
    },
    otherSettings: [],
    create: (config) => (record) => {
      const matches = config['filter.condition'](record[part]);
      if (matches !== undefined)
        return matches === (config['filter.type'] === 'include') ? record : null;
      const behavior = config['missing.or.null.behavior'];
      if (behavior !== 'fail') return behavior === 'include' ? record : null;
      throw new DataError(
        `the ${part} is null or lacks the path of filter.condition: set missing.or.null.behavior to include or exclude`,
      );
    },
  });
}

const debeziumFilter = transform({
  name: 'io.debezium.transforms.Filter',
  summary: 'Keeps the records for which [a comparison in Groovy](#conditions) is true.',
  settings: {
    language: setting.parsed((text) => {
      if (text === 'jsr223.groovy') return text;
      throw new ConfigError(`must be jsr223.groovy. ${GROOVY_ADVICE}`);
    })('The language of the condition. Only `jsr223.groovy` is supported.'),
    condition: setting.parsed(groovyCondition)(
      "The condition that a record must meet to be kept, such as `value.op != 'd'`.",
    ),
    'topic.regex': setting.pattern(
      'The condition applies only to topics whose whole name matches this regular expression. Records of other topics are kept.',
      null,
    ),
    'null.handling.mode': setting.oneOf(
      'keep',
      'drop',
      'evaluate',
    )('What to do with a tombstone.', 'keep'),
  },
  otherSettings: [],
  create: (config) => (record) => {
    if (config['topic.regex']?.testExact(record.topic) === false) return record;
    const mode = isNull(record.value) ? config['null.handling.mode'] : 'evaluate';
    return mode === 'keep' || (mode === 'evaluate' && config.condition(record)) ? record : null;
  },
});

export const contentFilters: readonly Transform[] = [
  confluentFilter('key'),
  confluentFilter('value'),
  debeziumFilter,
];
