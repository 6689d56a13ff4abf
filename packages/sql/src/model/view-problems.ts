/** The problems of materialized views and streams. */
import { definitionIn, problemCatalog } from '@odradek/world/problems';
import { SqlError, type SqlState, sqlStates } from './sql-error.ts';
import type { ViewProblem } from './view-status.ts';

export const viewProblems = problemCatalog({
  'view.field-missing': {
    severity: 'stalled',
    meaning: 'A field that the view needs has been removed from the schema of an input topic.',
    advice:
      "Change the query with CREATE OR REPLACE, or list the field in the view's option missing_fields to read it as null. If you only run RESUME, the view stops at the same record again.",
    details: ['topic', 'field'],
  },
  'view.value-misfit': {
    severity: 'stalled',
    meaning: 'A value in an input topic does not fit the type that the view uses for that column.',
    advice:
      "Run the view's CREATE statement again with OR REPLACE, so that the view uses the topic's current types. If you only run RESUME, the view stops at the same record again.",
    details: ['topic', 'partition', 'offset', 'column'],
  },
  'view.bad-record': {
    severity: 'stalled',
    meaning:
      "A record in an input topic is malformed, or the view's query cannot be evaluated for that record.",
    advice:
      "Change the query with CREATE OR REPLACE, or give the view the option bad_records = 'skip'.",
    details: ['topic', 'partition', 'offset'],
  },
  'view.bad-row': {
    severity: 'stalled',
    meaning:
      'The view cannot compute a result row that combines several input records, for example because a sum overflows.',
    advice:
      "Change the query with CREATE OR REPLACE, or give the view the option bad_records = 'skip'.",
  },
  'view.input-deleted': {
    severity: 'stalled',
    meaning: 'An input topic of the view was deleted, or deleted and created again.',
    advice:
      'Make sure that the topic exists. Then, if the view is a materialized view, rebuild it with CREATE OR REPLACE. If it is a stream, drop it and create it again.',
    details: ['topic'],
  },
  'view.output-deleted': {
    severity: 'stalled',
    meaning: "The view's output topic was deleted, or deleted and created again.",
    advice: 'Drop the view, and create it again.',
    details: ['topic'],
  },
  'view.records-deleted': {
    severity: 'data-lost',
    meaning:
      "Records in an input topic were deleted before the view had read them. The problem's details describe the first affected partition.",
    advice:
      'Raise the retention of the input topic. To let the view continue without the deleted records, run RESUME.',
    details: ['topic', 'partition', 'fromOffset', 'toOffset'],
  },
  'view.offsets-lost': {
    severity: 'stalled',
    meaning:
      "The offsets of the view's consumer group are lost, so the view would count records a second time if it continued.",
    advice:
      'If the view is a materialized view, rebuild it with CREATE OR REPLACE. If it is a stream, drop it and create it again.',
  },
  'view.clock-ahead': {
    severity: 'stalled',
    meaning:
      "A view uses now(), and has already advanced to a time that is over a minute ahead of its worker's clock. The view has discarded rows up to that time, so it cannot return to an earlier time.",
    advice:
      "Correct the clocks of all workers. If the clock of the view's current worker was behind, the view resumes automatically after the correction. If a worker's clock was ahead, run the view's CREATE statement again with OR REPLACE, which rebuilds the view.",
    details: ['reachedMs'],
  },
  'view.topic-denied': {
    severity: 'stalled',
    meaning:
      "The user that the SQL service connects as has no permission to use one of the view's topics.",
    advice: 'Give that user an ACL for the topic. The view then resumes automatically.',
    details: ['topic'],
  },
  'view.owner-denied': {
    severity: 'stalled',
    meaning: "The view's owner has lost a permission that the view needs.",
    advice: 'Grant the permission again, or replace the view as a user who has that permission.',
  },
  'view.later-release': {
    severity: 'stalled',
    meaning:
      'Another release of Odradek has stored or planned the view in a format that this service cannot read.',
    advice: 'Upgrade all SQL services.',
  },
  'view.failed': {
    severity: 'stalled',
    meaning:
      'The view has failed with an error that a retry would not fix, such as an exceeded limit. There is no more specific code for this error.',
    advice: 'Correct the cause that the message names, and RESUME the view or replace it.',
  },
  'view.interrupted': {
    severity: 'stalled',
    meaning:
      'A worker has encountered an error that may be temporary, such as an outage of the schema registry.',
    advice:
      'The workers try again. If the error persists, correct the cause that the message names.',
  },
  'view.worker-stalled': {
    severity: 'stalled',
    meaning: 'The view is assigned to a worker, but that worker cannot make progress.',
    advice: 'The view resumes automatically when the cause that the message names is gone.',
  },
  'view.no-worker': {
    severity: 'stalled',
    meaning: 'No worker is running the view.',
    advice:
      'Check that at least one running SQL service has sql.views.worker.enable turned on and has a schema registry.',
  },
  'view.state-unknown': {
    severity: 'stalled',
    meaning:
      "The SQL service could not get the state or the offsets of the view's consumer group from the cluster. The view might not be running.",
    advice: 'Check the brokers with odradek doctor.',
  },
  'view.unclassified': {
    severity: 'stalled',
    meaning:
      "The view's stored error has no code, or a code that this release does not know. For example, workers of release 0.4.0 report errors without codes.",
    advice: 'See the error message for the cause.',
  },
  'view.reads-null': {
    severity: 'data-in-doubt',
    meaning:
      'A view whose query plan was made by release 0.4.0 uses fields that are missing from the newest schemas of its input topics. The view reads those fields as null.',
    advice: "Change the view's query with CREATE OR REPLACE.",
  },
  'view.keys-by-bytes': {
    severity: 'data-in-doubt',
    meaning:
      'A view whose query plan was made by release 0.4.0 compares keys by their serialized bytes. The key schema has several versions, so the view may count one key as two different keys.',
    advice: "Run the view's CREATE statement again with OR REPLACE.",
    details: ['topic'],
  },
  'view.schemas-unchecked': {
    severity: 'remark',
    meaning:
      'The SQL service cannot check whether the current schemas of the input topics still fit the view.',
    advice: 'Check the schema registry.',
  },
});

type ViewProblemCode = keyof typeof viewProblems;

/** What a problem has beside its message. Its code may be that of another release. */
export interface Cause {
  readonly code?: string | undefined;
  readonly details?: ViewProblem['details'] | undefined;
}

export interface KnownCause extends Cause {
  readonly code: ViewProblemCode;
}

/** What stops a view: by default a record or a row. */
export class ViewFailure extends SqlError {
  readonly problem: KnownCause;

  constructor(problem: KnownCause, message: string, code: SqlState = sqlStates.badRecord) {
    super(code, message);
    this.problem = problem;
  }
}

export function viewProblemOf(cause: Cause): ViewProblem {
  const { code, severity, advice } =
    definitionIn(viewProblems, cause.code) ?? viewProblems['view.unclassified'];
  return { code, severity, advice, details: cause.details ?? {} };
}
