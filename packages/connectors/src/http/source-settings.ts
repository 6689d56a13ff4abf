/** The settings of the HTTP source. */
import { ConfigError, type ConfigOf, type Properties, setting } from '@odradek/connect';
import { apiSettings } from './api-client.ts';
import { httpUrl } from './request.ts';

const pointer = setting.parsed((text) => {
  if (text === '' || text.startsWith('/')) return text;
  throw new ConfigError('must be a JSON pointer, such as /data/items');
});

export const settings = {
  url: httpUrl('The URL to poll. `${page}` in the URL is replaced by the page to request.'),
  topic: setting.string('The topic to write to.'),
  'items.pointer': pointer(
    'A JSON pointer to the items in a response, such as `/data`. A value that is not an array is treated as a single item.',
    '',
  ),
  'key.pointer': pointer('A JSON pointer to the record key within an item.', null),
  paging: setting.oneOf(
    'none',
    'link',
    'cursor',
    'last-item',
    'offset',
    'number',
  )('How the next page is found.', 'none'),
  'paging.pointer': pointer(
    'A JSON pointer to the next link or cursor in a response. With `paging=last-item`, it points to the id within an item.',
    null,
  ),
  'paging.first': setting.string(
    'The value of `${page}` for the first page. The default is 0 for `offset`, 1 for `number`, and otherwise empty.',
    null,
  ),
  'paging.size': setting.positive(
    'The number of items on a full page, for `paging=number`. A page with fewer items is treated as the last page.',
    null,
  ),
  'poll.mode': setting.oneOf('new', 'all')(
    'Whether each poll continues after the last item that was read (`new`), or reads all items again (`all`). Without paging, the mode is always `all`.',
    'new',
  ),
  'poll.interval.ms': setting.positive(
    'How long to wait after the last page before polling again.',
    60_000,
  ),
  ...apiSettings,
};

export type Config = ConfigOf<typeof settings>;

export function pagingFaults({
  paging,
  url,
  'paging.pointer': at,
  'paging.size': size,
}: Config): Properties {
  return {
    ...(paging === 'number' && size === null && { 'paging.size': 'paging=number needs it' }),
    ...(paging !== 'none' &&
      paging !== 'link' &&
      !url.includes('${page}') && { url: `paging=${paging} needs \${page} in the URL` }),
    ...((paging === 'cursor' || paging === 'last-item') &&
      at === null && { 'paging.pointer': `paging=${paging} needs it` }),
  };
}
