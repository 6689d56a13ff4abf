/** The problems of text that other systems send. */
import { problemKind } from '@odradek/connect';

export const encodingGuessed = problemKind({
  code: 'source.encoding-guessed',
  severity: 'data-in-doubt',
  meaning:
    'The source received text that was neither UTF-8 nor UTF-16 and declared no charset, so it decoded the text as Windows-1252.',
  advice:
    'If the text was in another encoding, the resulting record contains garbled characters. Configure the sender to use UTF-8.',
});
