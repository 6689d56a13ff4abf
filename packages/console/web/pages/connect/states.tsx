/** A worker that cannot reach its status topic goes on reporting the last states that it read. */
import type { Parent } from '../../components/layout.tsx';
import { StaleInOutage } from '../../components/outage.tsx';

export function ConnectStates(props: Parent & { isEmpty?: boolean }) {
  return (
    <StaleInOutage
      {...props}
      effect="Connect keeps its states in the cluster, so a connector may be shown as running although it copies nothing."
    />
  );
}
