/** A fact is fresh, stale with its age, or unknown. Only a fresh one can look healthy. */
import type { ComponentChildren } from 'preact';
import type { Answer } from '../state/hooks.ts';
import { count, duration } from './format.ts';
import { Failure } from './layout.tsx';

interface Props<Value> {
  readonly answer: Answer<Value>;
  readonly children: (value: Value) => ComponentChildren;
}

/** In a large cluster, the server reuses what was expensive to measure. */
const MENTIONED_AGE_MS = 10_000;

/** After a failure it keeps showing the last value, below the error. */
export function Loaded<Value>({ answer, children }: Props<Value>) {
  const { value, error, isLate, ageMs = 0 } = answer;
  if (value === undefined)
    return error === undefined ? (
      <div class="loading" role="status">
        {isLate ? 'No answer yet. Still waiting…' : 'Loading…'}
      </div>
    ) : (
      <Failure error={error} />
    );
  return (
    <>
      {isStale(answer) && (
        <p class="notice warning" role="alert">
          <strong>Stale: this is how it was {duration(ageMs)} ago.</strong>{' '}
          {error ?? 'There has been no answer since.'}
        </p>
      )}
      <div class={isStale(answer) ? 'stack stale' : 'stack'}>{children(value)}</div>
      {!isStale(answer) && ageMs > MENTIONED_AGE_MS && (
        <small>Measured {duration(ageMs)} ago.</small>
      )}
    </>
  );
}

/** Like `Loaded`, in the space of one figure. */
export function Fact<Value>({ answer, children }: Props<Value>) {
  const { value, error, ageMs = 0 } = answer;
  if (value === undefined) return error === undefined ? <>…</> : <Unknown reason={error} />;
  if (!isStale(answer) && ageMs <= MENTIONED_AGE_MS) return <>{children(value)}</>;
  return (
    <span class="stale" title={error}>
      {children(value)} <span class="badge">{duration(ageMs)} ago</span>
    </span>
  );
}

export function Unknown({ reason }: { reason: string }) {
  return (
    <span class="badge warning" title={reason}>
      unknown
    </span>
  );
}

/** A total that may leave out partitions or brokers. */
export function Sum({
  of,
  isPartial,
  format = count,
}: {
  of: number | undefined;
  isPartial: boolean;
  format?: (value: number | undefined) => string;
}) {
  if (of === undefined || !isPartial) return <>{format(of)}</>;
  return (
    <span class="partial">
      <span>≥ {format(of)}</span>{' '}
      <span
        class="badge warning"
        title="This leaves out what is offline, did not answer, or has no committed offset."
      >
        incomplete
      </span>
    </span>
  );
}

export function Lag({ lag, isLagPartial }: { lag: number | undefined; isLagPartial: boolean }) {
  if (lag === undefined && isLagPartial)
    return (
      <Unknown reason="The group has not committed there, the partitions or its coordinator did not answer, or you may not describe them." />
    );
  return <Sum of={lag} isPartial={isLagPartial} />;
}

/** For how long the oldest unread message has waited. */
export function waitText({
  waitMs,
  isWaitLonger,
}: {
  waitMs: number | undefined;
  isWaitLonger: boolean;
}): string {
  if (waitMs === undefined || (isWaitLonger && waitMs < 1000)) return '–';
  return `${isWaitLonger ? '≥ ' : ''}${duration(waitMs)}`;
}

function isStale({ error, isLate }: Answer<unknown>): boolean {
  return error !== undefined || isLate === true;
}
