/** The problems that transforms report. */
import { problemKind } from '../plugin/problem.ts';

export const similarFieldKept = problemKind({
  code: 'transform.similar-field-kept',
  severity: 'data-in-doubt',
  subject: 'field',
  meaning:
    'The transform ReplaceField keeps a field whose name differs from an excluded name only in letter case or in surrounding whitespace. For example, it excludes `email`, but the records have `Email`.',
  advice: "To remove that field too, add its name to the transform's setting exclude.",
});
