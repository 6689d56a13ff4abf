import java.time.Duration;
import java.util.Properties;
import java.util.function.Consumer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;

class Optimized {
  static final JoinWindows windows =
      JoinWindows.ofTimeDifferenceAndGrace(Duration.ofMillis(300), Duration.ofMillis(200)).after(Duration.ofMillis(100));

  static void add(String name, Consumer<StreamsBuilder> define) {
    StreamsTwin.topologies.put("optimized-" + name, () -> {
      StreamsBuilder builder = new StreamsBuilder();
      define.accept(builder);
      Properties settings = new Properties();
      settings.put("topology.optimization", "all");
      return builder.build(settings);
    });
  }

  static KStream<String, String> byValue(StreamsBuilder builder, String topic) {
    return builder.stream(topic, Stateless.texts).selectKey((key, value) -> value);
  }

  static String pair(String left, String right) {
    return left + "+" + right;
  }

  static void define() {
    add("source-topics", builder -> {
      builder.table("a", Stateless.texts, Materialized.as("left"))
          .join(builder.table("b", Stateless.texts), Optimized::pair).toStream().to("out");
      builder.table("c", Stateless.texts).toStream().to("out-c");
    });
    add("aggregations", builder -> {
      var stream = byValue(builder, "a");
      stream.groupByKey().count().toStream().to("out");
      stream.filter((key, value) -> !"two".equals(value)).groupByKey().count().toStream().to("out-filtered");
      stream.mapValues(value -> value + "!").groupByKey().count().toStream().to("out-mapped");
      stream.to("out-plain");
    });
    add("joins", builder -> {
      var stream = byValue(builder, "a");
      var counts = stream.groupByKey(Grouped.as("named")).count();
      stream.leftJoin(counts, (value, count) -> value + "+" + count).to("out");
      stream.filter((key, value) -> true).join(byValue(builder, "b"), Optimized::pair, windows).to("out-streams");
    });
    add("merge", builder -> {
      var merged = byValue(builder, "a").merge(byValue(builder, "b"));
      merged.groupByKey().count().toStream().to("out");
      merged.toTable().toStream().to("out-table");
      merged.repartition().to("out-explicit");
    });
    add("self-join", builder -> {
      var stream = builder.stream("a", Stateless.texts);
      stream.join(stream, Optimized::pair, windows).to("out");
    });
    add("self-join-of-two-streams", builder -> {
      builder.stream("a", Stateless.texts).join(builder.stream("a", Stateless.texts), Optimized::pair, windows).to("out");
      var stream = byValue(builder, "b");
      stream.join(stream, Optimized::pair, windows).to("out-rekeyed");
    });
  }
}
