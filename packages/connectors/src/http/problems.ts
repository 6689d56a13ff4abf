/** The problems of the HTTP sources. */
import { problemKind } from '@odradek/connect';

export const pagesMissed = problemKind({
  code: 'http.pages-missed',
  severity: 'stalled',
  meaning:
    "The source finds no page after the API's first page, although the API may have more pages.",
  advice: 'Compare the paging settings with an actual response from the API.',
});

export const listChanged = problemKind({
  code: 'http.list-changed',
  severity: 'data-in-doubt',
  meaning:
    'In the list that the API returns, items that the source has already read have changed, moved or disappeared, so the source may miss new items.',
  advice:
    "If the list was replaced, reset the connector's offsets. For a list that changes, set poll.mode=all.",
});

export const requestRefused = problemKind({
  code: 'http.webhook-refused',
  severity: 'stalled',
  meaning:
    'The body of the last request could not be converted to a record. The sender received an error response.',
  advice:
    "Check the request bodies that the sender posts to the webhook, and the connector's transforms and converters.",
});
