/** A worker that cannot reach its status topic goes on reporting the last states that it read. */
import type { Parent } from '../../components/layout.tsx';
import { useQuery } from '../../state/hooks.ts';

export function ConnectStates({ isEmpty, children }: Parent & { isEmpty?: boolean }) {
  const { value, error, isLate } = useQuery('outage', {});
  const cause = error !== undefined || isLate ? 'the cluster does not answer' : value?.cause;
  return (
    <>
      {cause && !isEmpty && (
        <p class="notice warning" role="alert">
          <strong>Possibly stale: {cause}.</strong> Connect keeps its states in the cluster, so a
          connector may be shown as running although it copies nothing.
        </p>
      )}
      <div class={cause || value === undefined ? 'stack stale' : 'stack'}>{children}</div>
    </>
  );
}
