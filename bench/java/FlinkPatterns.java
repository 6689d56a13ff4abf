import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.common.typeutils.base.StringSerializer;
import org.apache.flink.cep.functions.PatternProcessFunction;
import org.apache.flink.cep.nfa.compiler.NFACompiler;
import org.apache.flink.cep.operator.CepOperator;
import org.apache.flink.cep.pattern.Pattern;
import org.apache.flink.cep.pattern.conditions.SimpleCondition;
import org.apache.flink.streaming.util.KeyedOneInputStreamOperatorTestHarness;
import org.apache.flink.util.Collector;

/**
 * The twin of bench/src/patterns/load.ts: Flink's CepOperator alone, with state on the heap, without
 * checkpoints and without a network.
 *
 * FlinkPatterns EVENTS_FILE GRACE_MS
 */
public class FlinkPatterns {
  static final int EVENT_SIZE = 8;
  static final int EVENTS_PER_MS = 100;
  static long matches;

  public static void main(String[] args) throws Exception {
    byte[] events = Files.readAllBytes(Path.of(args[0]));
    long graceMs = Long.parseLong(args[1]);
    Pattern<String, String> pattern = Pattern.<String>begin("a").where(type('a'))
        .followedBy("b").where(type('b'))
        .followedBy("c").where(type('c'))
        .within(Duration.ofSeconds(5));
    var operator = new CepOperator<String, String, String>(StringSerializer.INSTANCE, false,
        NFACompiler.compileFactory(pattern, false), null, null, new Count(), null);
    var harness = new KeyedOneInputStreamOperatorTestHarness<String, String, String>(
        operator, event -> event.substring(1), Types.STRING);
    harness.open();

    int count = events.length / EVENT_SIZE;
    long startNs = 0;
    long startCpuNs = 0;
    long timestamp = 1_800_000_000_000L;
    for (int index = 0; index < count; index++) {
      if (index == count / 2) {
        startNs = System.nanoTime();
        startCpuNs = cpuNs();
      }
      // Flink's default: a watermark every 200 ms.
      if (index % EVENTS_PER_MS == 0 && ++timestamp % 200 == 0) harness.processWatermark(timestamp - graceMs - 1);
      harness.processElement(new String(events, index * EVENT_SIZE, EVENT_SIZE, UTF_8), timestamp);
    }
    harness.processWatermark(timestamp - graceMs);
    System.out.println(matches + " " + (System.nanoTime() - startNs) / 1e9 + " " + (cpuNs() - startCpuNs) / 1e9);
    harness.close();
  }

  static long cpuNs() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  static SimpleCondition<String> type(char type) {
    return SimpleCondition.of(event -> event.charAt(0) == type);
  }

  static class Count extends PatternProcessFunction<String, String> {
    @Override
    public void processMatch(Map<String, List<String>> match, Context context, Collector<String> out) {
      matches++;
    }
  }
}
