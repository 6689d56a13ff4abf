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
    meaning: 'A value of an input no longer fits the type of its column.',
    advice:
      "Run the view's statement with OR REPLACE, so that the view uses the topic's current types. If you only run RESUME, the view stops at the same record again.",
    details: ['topic', 'partition', 'offset', 'column'],
  },
  'view.bad-record': {
    severity: 'stalled',
    meaning: 'A record of an input is malformed, or the query cannot be computed for it.',
    advice:
      "Change the query with CREATE OR REPLACE, or give the view the option bad_records = 'skip'.",
    details: ['topic', 'partition', 'offset'],
  },
  'view.bad-row': {
    severity: 'stalled',
    meaning: 'A row that comes from several records cannot be computed, as when a sum overflows.',
    advice:
      "Change the query with CREATE OR REPLACE, or give the view the option bad_records = 'skip'.",
  },
  'view.input-deleted': {
    severity: 'stalled',
    meaning: 'An input topic of the view was deleted, or deleted and created again.',
    advice:
      'Make sure that the topic exists. Then rebuild a materialized view with CREATE OR REPLACE. A stream must be dropped, and created again.',
    details: ['topic'],
  },
  'view.output-deleted': {
    severity: 'stalled',
    meaning: "The view's own topic was deleted, or deleted and created again.",
    advice: 'Drop the view, and create it again.',
    details: ['topic'],
  },
  'view.records-deleted': {
    severity: 'data-lost',
    meaning:
      "Records of an input were deleted before the view had read them. The problem's details describe the first affected partition.",
    advice: 'Raise the retention of the input. RESUME goes on without those records.',
    details: ['topic', 'partition', 'fromOffset', 'toOffset'],
  },
  'view.offsets-lost': {
    severity: 'stalled',
    meaning:
      "The offsets of the view's consumer group are lost, so the view would count records a second time if it continued.",
    advice:
      'CREATE OR REPLACE builds a materialized view again. A stream must be dropped, and created again.',
  },
  'view.clock-ahead': {
    severity: 'stalled',
    meaning:
      "A view with now() has reached a time that is over a minute ahead of its worker's clock. The view has discarded rows up to that time, so it cannot go back.",
    advice:
      "Correct the clocks of all workers. If this worker's clock was behind, the view then resumes automatically. If a worker's clock was ahead, run the view's statement with OR REPLACE, which rebuilds the view.",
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
      'The view has failed with an error that has no code of its own and would recur, such as an exceeded limit.',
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
      "The SQL service could not get the state or the offsets of the view's group from the cluster. The view might not be running.",
    advice: 'Check the brokers with odradek doctor.',
  },
  'view.unclassified': {
    severity: 'stalled',
    meaning:
      'The stored error of the view has no code that this release knows, as when a worker of release 0.4.0 has reported it.',
    advice: 'See the error message for the cause.',
  },
  'view.reads-null': {
    severity: 'data-in-doubt',
    meaning:
      'A view whose query plan was made by release 0.4.0 uses fields that the newest schemas lack, and gets null for them.',
    advice: "Change the view's query with CREATE OR REPLACE.",
  },
  'view.keys-by-bytes': {
    severity: 'data-in-doubt',
    meaning:
      'A view whose query plan was made by release 0.4.0 compares keys by their bytes, although the key schema has several versions.',
    advice: "Run the view's statement again with OR REPLACE.",
    details: ['topic'],
  },
  'view.schemas-unchecked': {
    severity: 'remark',
    meaning: "The schemas of the view's inputs cannot be checked.",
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
