// In Flink's package, because skip strategies cannot be extended from outside it.
package org.apache.flink.cep.nfa.aftermatch;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.flink.cep.nfa.ComputationState;
import org.apache.flink.cep.nfa.sharedbuffer.EventId;
import org.apache.flink.cep.nfa.sharedbuffer.SharedBufferAccessor;

/**
 * Behaves like the strategy it wraps, and notices when Flink chooses among complete matches with the
 * same first event. That choice depends on the layout of a heap and is not specified.
 */
public class TieDetector extends AfterMatchSkipStrategy {
  private final AfterMatchSkipStrategy strategy;
  private int calls;
  public boolean sawTie;

  public TieDetector(AfterMatchSkipStrategy strategy) {
    this.strategy = strategy;
  }

  @Override
  public void prune(Collection<ComputationState> others, Collection<Map<String, List<EventId>>> match,
      SharedBufferAccessor<?> buffer) throws Exception {
    // For each match, Flink prunes first the partial matches and then the complete ones.
    if (calls++ % 2 == 1 && isSkipStrategy()) {
      EventId first = SkipToNextStrategy.INSTANCE.getPruningId(match);
      sawTie |= others.stream().anyMatch(other -> first.equals(other.getStartEventID()));
    }
    strategy.prune(others, match, buffer);
  }

  @Override
  public boolean isSkipStrategy() {
    return strategy.isSkipStrategy();
  }

  @Override
  protected boolean shouldPrune(EventId start, EventId pruning) {
    return strategy.shouldPrune(start, pruning);
  }

  @Override
  protected EventId getPruningId(Collection<Map<String, List<EventId>>> match) {
    return strategy.getPruningId(match);
  }
}
