/** The problems of materialized views and streams. */
import { definitionIn, problemCatalog } from '@odradek/world/problems';
import { SqlError, type SqlState, sqlStates } from './sql-error.ts';
import type { ViewProblem } from './view-status.ts';

export const viewProblems = problemCatalog({
  'view.field-missing': {
    severity: 'stalled',
    meaning: 'A field that the view needs has gone from the schema of an input.',
    advice:
      'Change the query with CREATE OR REPLACE, or name the field in its option missing_fields to go on with null. RESUME alone stops at the same record.',
    details: ['topic', 'field'],
  },
  'view.value-misfit': {
    severity: 'stalled',
    meaning: 'A value of an input no longer fits the type of its column.',
    advice:
      "Run the view's statement with OR REPLACE, which takes the present types of the topic. RESUME alone stops at the same record.",
    details: ['topic', 'partition', 'offset', 'column'],
  },
  'view.bad-record': {
    severity: 'stalled',
    meaning: 'A record of an input is malformed, or the query cannot be computed for it.',
    advice: "Change the query with CREATE OR REPLACE, or give it the option bad_records = 'skip'.",
    details: ['topic', 'partition', 'offset'],
  },
  'view.bad-row': {
    severity: 'stalled',
    meaning: 'A row that comes from several records cannot be computed, as when a sum overflows.',
    advice: "Change the query with CREATE OR REPLACE, or give it the option bad_records = 'skip'.",
  },
  'view.input-deleted': {
    severity: 'stalled',
    meaning: 'An input was deleted, or deleted and created again.',
    advice:
      'Make sure that the topic exists. Then CREATE OR REPLACE builds a materialized view again. A stream must be dropped, and created again.',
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
      'Records of an input were deleted before the view had read them. The details are those of the first such partition.',
    advice: 'Raise the retention of the input. RESUME goes on without those records.',
    details: ['topic', 'partition', 'fromOffset', 'toOffset'],
  },
  'view.offsets-lost': {
    severity: 'stalled',
    meaning: "The offsets of the view's group are gone, so it would count records again.",
    advice:
      'CREATE OR REPLACE builds a materialized view again. A stream must be dropped, and created again.',
  },
  'view.clock-ahead': {
    severity: 'stalled',
    meaning:
      "A view with now() has reached a time that is over a minute ahead of its worker's clock. The view has discarded rows up to that time, so it cannot go back.",
    advice:
      "Set the clocks of all workers right. If this one was behind, the view then goes on by itself. If one was ahead, run the view's statement with OR REPLACE, which builds it again.",
    details: ['reachedMs'],
  },
  'view.topic-denied': {
    severity: 'stalled',
    meaning: 'The user of the SQL service may not use a topic of the view.',
    advice: 'Give that user an ACL for the topic. The view then goes on by itself.',
    details: ['topic'],
  },
  'view.owner-denied': {
    severity: 'stalled',
    meaning: "The view's owner has lost a right that the view needs.",
    advice: 'Give the right back, or replace the view as a user who has it.',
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
    advice: 'The workers try again. If it lasts, correct the cause that the message names.',
  },
  'view.worker-stalled': {
    severity: 'stalled',
    meaning: 'A worker has the view, but cannot work on it.',
    advice: 'The view goes on by itself when what it waits for is back.',
  },
  'view.no-worker': {
    severity: 'stalled',
    meaning: 'No worker has the view.',
    advice: 'Check that an SQL service with sql.views.worker.enable and a schema registry is up.',
  },
  'view.state-unknown': {
    severity: 'stalled',
    meaning:
      "The cluster has not described the view's group or its offsets. The view might not be running.",
    advice: 'Check the brokers with odradek doctor.',
  },
  'view.unclassified': {
    severity: 'stalled',
    meaning:
      'The stored error of the view has no code that this release knows, as when a worker of release 0.4.0 has reported it.',
    advice: 'Go by the message.',
  },
  'view.reads-null': {
    severity: 'data-in-doubt',
    meaning:
      'A view that release 0.4.0 has planned uses fields that the newest schemas lack, and gets null for them.',
    advice: 'Change its query with CREATE OR REPLACE.',
  },
  'view.keys-by-bytes': {
    severity: 'data-in-doubt',
    meaning:
      'A view that release 0.4.0 has planned compares keys by their bytes, and their schema has several versions.',
    advice: 'Run its statement again with OR REPLACE.',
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
