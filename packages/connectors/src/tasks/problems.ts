/** The problems that connectors have with any other system. */
import { problemKind } from '@odradek/connect';

export const notAnswering = problemKind({
  code: 'system.not-answering',
  severity: 'stalled',
  meaning: 'The external system that the connector uses has not responded for 30 seconds.',
  advice: 'Check that system, and the network to it.',
});

export const requestRepeated = problemKind({
  code: 'system.request-repeated',
  severity: 'stalled',
  meaning:
    "A request to the connector's external system has failed for a reason that may be temporary.",
  advice: 'The request will be sent again.',
});

export const nothingToRead = problemKind({
  code: 'source.nothing-to-read',
  severity: 'stalled',
  meaning: 'The source connector has nothing to read, because its settings match no existing data.',
  advice: "Check the settings that select the data, and the permissions of the connector's user.",
});
