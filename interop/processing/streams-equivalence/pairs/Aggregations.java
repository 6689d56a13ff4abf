import static java.time.Duration.ofMillis;

import java.util.Arrays;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.CogroupedKStream;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.SlidingWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.KeyValueStore;

class Aggregations {
  static final Grouped<String, String> grouped = Grouped.with(Serdes.String(), Serdes.String());
  static final Produced<String, Long> counts = Produced.with(Serdes.String(), Serdes.Long());

  static Materialized<String, String, KeyValueStore<Bytes, byte[]>> texts() {
    return Materialized.with(Serdes.String(), Serdes.String());
  }

  static void define() {
    StreamsTwin.add("count", builder -> {
      var stream = builder.stream("a", Stateless.texts).groupByKey();
      stream.count().toStream().to("out", counts);
      stream.count(Materialized.with(Serdes.String(), Serdes.Long())).toStream().to("out-again", counts);
    });
    StreamsTwin.add("words", builder -> builder.stream("a", Stateless.texts)
        .filter((key, value) -> value != null)
        .flatMapValues(value -> Arrays.asList(value.split("e")))
        .groupBy((key, word) -> word, grouped)
        .count(Named.as("counting"), Materialized.as("words"))
        .toStream().to("out", counts));
    StreamsTwin.add("reduce", builder -> builder.stream("a", Stateless.texts).groupByKey()
        .reduce((sum, value) -> value.equals("one") ? null : sum + value, Materialized.as("reduced"))
        .toStream().to("out"));
    StreamsTwin.add("aggregate", builder -> builder.stream("a", Stateless.texts).groupByKey()
        .aggregate(() -> "", (key, value, sum) -> key + value + sum.length(), Named.as("summed"), texts())
        .toStream().to("out"));
    StreamsTwin.add("one-group-twice", builder -> {
      KGroupedStream<String, String> group = builder.stream("a", Stateless.texts)
          .groupBy((key, value) -> value, grouped.withName("by-value"));
      group.count().toStream().to("out", counts);
      builder.stream("b", Stateless.texts).to("copied");
      group.reduce((sum, value) -> value + sum.length(), texts()).toStream().to("out-reduced");
    });
    StreamsTwin.add("cogroup", builder -> {
      var first = builder.stream("a", Stateless.texts).groupByKey();
      var second = builder.stream("b", Stateless.texts).groupBy((key, value) -> value, grouped);
      first.<String>cogroup((key, value, sum) -> sum + value)
          .cogroup(second, (key, value, sum) -> sum.length() > 20 ? null : sum + "-")
          .aggregate(() -> "", texts())
          .toStream().to("out");
    });
    StreamsTwin.add("cogroup-by-windows", builder -> {
      var first = builder.stream("a", Stateless.texts).groupByKey();
      var second = builder.stream("b", Stateless.texts).groupByKey();
      CogroupedKStream<String, String> both = first.<String>cogroup((key, value, sum) -> sum + value)
          .cogroup(second, (key, value, sum) -> sum + "-");
      both.windowedBy(TimeWindows.ofSizeAndGrace(ofMillis(100), ofMillis(1000)))
          .aggregate(() -> "", kept("time")).toStream().to("out");
      both.windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(ofMillis(40), ofMillis(1000)))
          .aggregate(() -> "", Named.as("sliding"), kept("sliding")).toStream().to("out-sliding");
      both.windowedBy(SessionWindows.ofInactivityGapAndGrace(ofMillis(50), ofMillis(1000)))
          .aggregate(() -> "", (key, one, other) -> one + "+" + other, kept("sessions"))
          .toStream().to("out-sessions");
    });
  }

  static <S extends StateStore> Materialized<String, String, S> kept(String store) {
    return Aggregations.<S>texts(store).withRetention(ofMillis(86_400_000));
  }

  static <S extends StateStore> Materialized<String, String, S> texts(String store) {
    return Materialized.<String, String, S>as(store).withKeySerde(Serdes.String()).withValueSerde(Serdes.String());
  }
}
