import static java.time.Duration.ofMillis;

import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

class Versioned {
  static final Joined<String, String, String> texts =
      Joined.with(Serdes.String(), Serdes.String(), Serdes.String());

  static <V> Materialized<String, V, KeyValueStore<Bytes, byte[]>> history(String name, long millis) {
    return Materialized.as(Stores.persistentVersionedKeyValueStore(name, ofMillis(millis)));
  }

  static KTable<String, String> table(StreamsBuilder builder, String topic, long millis) {
    return builder.table(topic, Stateless.texts, history(topic + "-history", millis));
  }

  static void define() {
    StreamsTwin.add("versioned-table", builder -> {
      var table = table(builder, "a", 1000);
      table.toStream().to("out");
      var longer = table.filter((key, value) -> value.length() > 3);
      longer.toStream().to("out-long");
      longer.mapValues(value -> value + "?", history("asked", 500)).toStream().to("out-asked");
      longer.groupBy((key, value) -> KeyValue.pair(value, key), Aggregations.grouped)
          .count().toStream().to("out-counts");
    });
    StreamsTwin.add("versioned-aggregates", builder -> {
      var grouped = Windows.group(builder);
      grouped.count(history("counts", 400)).toStream().to("out-counts");
      var reduced = grouped.reduce((sum, value) -> sum.length() > 30 ? null : sum + value, history("reduced", 200));
      reduced.toStream().to("out-reduced");
      reduced.groupBy((key, value) -> KeyValue.pair(value.substring(0, Math.min(1, value.length())), key),
              Aggregations.grouped)
          .reduce((sum, value) -> sum + value, (sum, value) -> sum.length() > 20 ? null : sum + "-" + value,
              history("regrouped", 0))
          .toStream().to("out-regrouped");
      builder.stream("b", Stateless.texts).toTable(history("kept", 100_000)).toStream().to("out-kept");
    });
    StreamsTwin.add("versioned-table-joins", builder -> {
      var left = table(builder, "a", 2000);
      var right = table(builder, "b", 100);
      left.join(right, Joins::joined).toStream().to("out", Stateless.written);
      left.outerJoin(right, Joins::joined, history("both", 700)).toStream().to("out-outer");
      right.leftJoin(Tables.table(builder, "c"), Joins::joined).toStream().to("out-left", Stateless.written);
    });
    StreamsTwin.add("join-with-versioned-table", builder -> {
      var table = table(builder, "b", 1500);
      var stream = builder.stream("a", Stateless.texts);
      stream.join(table, Joins::joined).to("out");
      var marked = table.filter((key, value) -> !value.equals("one")).mapValues(value -> value + "!");
      stream.leftJoin(marked, Joins::joined, Joined.as("marked")).to("out-left");
    });
    StreamsTwin.add("join-with-versioned-table-and-grace", builder -> {
      var table = table(builder, "b", 1500);
      var stream = builder.stream("a", Stateless.texts);
      stream.join(table, Joins::joined, texts.withGracePeriod(ofMillis(800))).to("out");
      stream.filter((key, value) -> key != null)
          .leftJoin(table, Joins::joined, texts.withName("waiting").withGracePeriod(ofMillis(0)))
          .to("out-left");
      stream.selectKey((key, value) -> value)
          .join(table, Joins::joined, texts.withGracePeriod(ofMillis(1500)))
          .join(stream, Joins::joined, JoinWindows.ofTimeDifferenceWithNoGrace(ofMillis(30)), Joins.texts)
          .to("out-again");
    });
  }
}
