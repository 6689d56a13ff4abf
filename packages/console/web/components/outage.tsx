/** Marks answers that arrive in time, but whose source cannot keep them current in an outage. */
import { useQuery } from '../state/hooks.ts';
import type { Parent } from './layout.tsx';

interface Props extends Parent {
  /** A sentence about what may be wrong in what is shown. */
  readonly effect: string;
  readonly isEmpty?: boolean;
}

export function StaleInOutage({ effect, isEmpty, children }: Props) {
  const { value, error, isLate } = useQuery('outage', {});
  const cause = error !== undefined || isLate ? 'the cluster does not answer' : value?.cause;
  return (
    <>
      {cause && !isEmpty && (
        <p class="notice warning" role="alert">
          <strong>Possibly stale: {cause}.</strong> {effect}
        </p>
      )}
      <div class={cause || value === undefined ? 'stack stale' : 'stack'}>{children}</div>
    </>
  );
}

/** Only an active controller changes leaders and in-sync replicas. */
export function ReplicaStates(props: Parent) {
  return (
    <StaleInOutage
      {...props}
      effect="A replica may be shown as the leader or as in sync although it no longer is."
    />
  );
}
