import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.TableJoined;

class ForeignKeys {
  static final Map<String, String> keys = Map.of("one", "a", "two", "ab", "three", "b");

  /** The other table has the keys `a`, `ab`, `b`; some values refer to nothing. */
  static String keyOf(String value) {
    return value.isEmpty() ? null : keys.getOrDefault(value, "key-4");
  }

  static void define() {
    Function<String, String> keyOf = ForeignKeys::keyOf;
    StreamsTwin.add("foreign-key-join", builder -> Tables.table(builder, "a")
        .join(Tables.table(builder, "b"), keyOf, Joins::joined)
        .toStream().to("out", Stateless.written));
    StreamsTwin.add("foreign-key-left-join", builder -> Tables.table(builder, "a")
        .leftJoin(Tables.table(builder, "b"), keyOf, Joins::joined, TableJoined.as("found"),
            Materialized.as("found-store"))
        .toStream().to("out"));
    StreamsTwin.add("foreign-key-joins", builder -> {
      var right = Tables.table(builder, "b").filter((key, value) -> !value.equals("two"));
      var rows = Tables.table(builder, "a").mapValues(value -> value, Materialized.with(Serdes.String(), Serdes.String()));
      var first = rows.join(right, (key, value) -> keyOf(value) == null ? key : keyOf(value), Joins::joined,
          Materialized.with(Serdes.String(), Serdes.String()));
      Function<String, String> letter = value -> value.substring(0, Math.min(1, value.length()));
      first.leftJoin(Tables.table(builder, "c"), Joins::joined, Materialized.with(Serdes.String(), Serdes.String()))
          .join(right, letter, Joins::joined, Materialized.with(Serdes.String(), Serdes.String()))
          .groupBy((key, value) -> KeyValue.pair(value, key), Aggregations.grouped)
          .count().toStream().to("out");
    });
    StreamsTwin.add("foreign-key-join-with-history", builder -> {
      var left = builder.table("a", Stateless.texts, Versioned.<String>history("left", 1000));
      var right = builder.table("b", Stateless.texts, Versioned.<String>history("right", 300));
      left.join(right, keyOf, Joins::joined, Versioned.<String>history("both", 500)).toStream().to("out");
    });
  }
}
