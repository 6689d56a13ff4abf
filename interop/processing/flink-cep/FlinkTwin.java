import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.common.typeutils.base.StringSerializer;
import org.apache.flink.cep.functions.PatternProcessFunction;
import org.apache.flink.cep.functions.TimedOutPartialMatchHandler;
import org.apache.flink.cep.nfa.aftermatch.AfterMatchSkipStrategy;
import org.apache.flink.cep.nfa.aftermatch.TieDetector;
import org.apache.flink.cep.nfa.compiler.NFACompiler;
import org.apache.flink.cep.operator.CepOperator;
import org.apache.flink.cep.pattern.Pattern;
import org.apache.flink.cep.pattern.conditions.IterativeCondition;
import org.apache.flink.runtime.operators.testutils.MockEnvironment;
import org.apache.flink.streaming.util.KeyedOneInputStreamOperatorTestHarness;
import org.apache.flink.util.Collector;
import org.apache.flink.util.OutputTag;

/**
 * Runs the cases of cases.ts through Flink's CepOperator in event time: one line in, one line out.
 *
 * FlinkTwin INPUT OUTPUT
 */
public class FlinkTwin {
  static final OutputTag<String> LATE = new OutputTag<>("late", Types.STRING);
  static final MockEnvironment environment = MockEnvironment.builder().build();
  static final List<String> results = new ArrayList<>();

  public static void main(String[] args) throws Exception {
    List<String> lines = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of(args[0]))) {
      String[] fields = line.split("\t");
      Pattern<String, String> pattern = null;
      for (String call : fields[0].split(" ")) pattern = apply(pattern, call.split(":"));
      TieDetector skip = new TieDetector(skipOf(fields[1].split(":")));
      long graceMs = Long.parseLong(fields[2]);
      String[] events = fields[3].split(" ");
      run(pattern, skip, graceMs, events);
      if (skip.sawTie) run(pattern, AfterMatchSkipStrategy.noSkip(), graceMs, events);
      results.add(0, skip.sawTie ? "noSkip" : fields[1]);
      lines.add(String.join("\t", results));
    }
    Files.write(Path.of(args[1]), lines);
    environment.close();
  }

  static void run(Pattern<String, String> pattern, AfterMatchSkipStrategy skip, long graceMs, String[] events)
      throws Exception {
    results.clear();
    var operator = new CepOperator<String, String, String>(StringSerializer.INSTANCE, false,
        NFACompiler.compileFactory(pattern, true), null, skip, new Results(), LATE);
    var harness = new KeyedOneInputStreamOperatorTestHarness<String, String, String>(
        operator, event -> event.substring(0, 1), Types.STRING, environment);
    harness.open();
    long watermark = 0;
    for (String event : events) {
      long timestamp = Long.parseLong(event.substring(event.indexOf('@') + 1));
      harness.processElement(event, timestamp);
      // Bounded out-of-orderness. Each millisecond gets a watermark, so timers fire at their own time.
      while (watermark < timestamp - graceMs - 1) harness.processWatermark(++watermark);
    }
    for (int rest = 0; rest < 100; rest++) harness.processWatermark(++watermark);
    var late = harness.getSideOutput(LATE);
    if (late != null) late.forEach(record -> results.add("late " + record.getValue()));
    operator.close();
  }

  static Pattern<String, String> apply(Pattern<String, String> pattern, String[] call) {
    return switch (call[0]) {
      case "begin" -> Pattern.begin(call[1]);
      case "next" -> pattern.next(call[1]);
      case "followedBy" -> pattern.followedBy(call[1]);
      case "followedByAny" -> pattern.followedByAny(call[1]);
      case "notNext" -> pattern.notNext(call[1]);
      case "notFollowedBy" -> pattern.notFollowedBy(call[1]);
      case "where" -> pattern.where(new Condition(call[1], call[2]));
      case "or" -> pattern.or(new Condition(call[1], call[2]));
      case "until" -> pattern.until(new Condition(call[1], call[2]));
      case "times" -> pattern.times(Integer.parseInt(call[1]), Integer.parseInt(call[2]));
      case "timesOrMore" -> pattern.timesOrMore(Integer.parseInt(call[1]));
      case "oneOrMore" -> pattern.oneOrMore();
      case "optional" -> pattern.optional();
      case "greedy" -> pattern.greedy();
      case "consecutive" -> pattern.consecutive();
      case "allowCombinations" -> pattern.allowCombinations();
      case "within" -> pattern.within(Duration.ofMillis(Long.parseLong(call[1])));
      default -> throw new IllegalArgumentException(call[0]);
    };
  }

  static AfterMatchSkipStrategy skipOf(String[] call) {
    return switch (call[0]) {
      case "noSkip" -> AfterMatchSkipStrategy.noSkip();
      case "skipToNext" -> AfterMatchSkipStrategy.skipToNext();
      case "skipPastLastEvent" -> AfterMatchSkipStrategy.skipPastLastEvent();
      case "skipToFirst" -> AfterMatchSkipStrategy.skipToFirst(call[1]);
      case "skipToLast" -> AfterMatchSkipStrategy.skipToLast(call[1]);
      default -> throw new IllegalArgumentException(call[0]);
    };
  }

  static class Condition extends IterativeCondition<String> {
    final String test;
    final String argument;

    Condition(String test, String argument) {
      this.test = test;
      this.argument = argument;
    }

    @Override
    public boolean filter(String event, Context<String> context) throws Exception {
      if (test.equals("type")) return argument.indexOf(event.charAt(1)) >= 0;
      for (String earlier : context.getEventsForPattern(argument)) {
        if (earlier.charAt(2) > event.charAt(2)) return false;
      }
      return true;
    }
  }

  static class Results extends PatternProcessFunction<String, String> implements TimedOutPartialMatchHandler<String> {
    @Override
    public void processMatch(Map<String, List<String>> match, Context context, Collector<String> out) {
      results.add("match " + context.timestamp() + " " + new TreeMap<>(match));
    }

    @Override
    public void processTimedOutMatch(Map<String, List<String>> match, Context context) {
      results.add("timeout " + context.timestamp() + " " + new TreeMap<>(match));
    }
  }
}
