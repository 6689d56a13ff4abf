/** The problems of the MongoDB source. */
import { problemKind } from '@odradek/connect';

export const timeSeries = problemKind({
  code: 'mongodb.time-series',
  severity: 'remark',
  subject: 'collection',
  meaning: 'A time series collection has no change stream, so the source cannot capture it.',
  advice: 'Copy the collection in another way.',
});

export const collectionChanged = problemKind({
  code: 'mongodb.collection-changed',
  severity: 'data-in-doubt',
  subject: 'collection',
  meaning:
    'A collection was dropped, renamed or replaced, or the setting `collection` has changed.',
  advice:
    "To copy the collection again, empty the target, set startup.mode=copy_existing, and delete the connector's offsets.",
});
