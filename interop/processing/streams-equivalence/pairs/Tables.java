import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;

class Tables {
  static KTable<String, String> table(StreamsBuilder builder, String topic) {
    return builder.table(topic, Stateless.texts);
  }

  static void define() {
    StreamsTwin.add("table", builder -> {
      var table = table(builder, "a");
      table.filter((key, value) -> value.length() > 3).mapValues(value -> value + "?").toStream()
          .to("out", Stateless.written);
      table.filterNot((key, value) -> value.length() > 3, Materialized.as("short")).toStream().to("out-short");
      table.mapValues((key, value) -> key + value, Named.as("keyed"), Materialized.as("keyed-store"))
          .toStream().to("out-keyed");
    });
    StreamsTwin.add("table-in-store", builder -> builder
        .table("a", Stateless.texts, Materialized.as("kept"))
        .filter((key, value) -> !value.equals("one"))
        .toStream(Named.as("changes")).to("out"));
    StreamsTwin.add("regrouped-count", builder -> table(builder, "a")
        .groupBy((key, value) -> KeyValue.pair(value, key), Aggregations.grouped)
        .count().toStream().to("out"));
    StreamsTwin.add("regrouped-reduce", builder -> table(builder, "a")
        .filter((key, value) -> !value.equals("two"))
        .groupBy((key, value) -> KeyValue.pair(value.isEmpty() ? null : value.substring(0, 1), value + key),
            Aggregations.grouped.withName("by-letter"))
        .reduce((sum, value) -> sum + value, (sum, value) -> sum.length() > 30 ? null : sum + "-" + value,
            Named.as("reducing"), Materialized.as("reduced"))
        .toStream().to("out"));
    StreamsTwin.add("regrouped-aggregate", builder -> Windows.group(builder).count().filter((key, count) -> count > 0)
        .groupBy((key, count) -> KeyValue.pair(count % 2 == 0 ? "even" : "odd", count),
            org.apache.kafka.streams.kstream.Grouped.with(Serdes.String(), Serdes.Long()))
        .aggregate(() -> "", (key, count, sum) -> sum.length() > 40 ? "" : sum + "+" + count,
            (key, count, sum) -> sum + "-" + count, Materialized.with(Serdes.String(), Serdes.String()))
        .toStream().to("out"));
    StreamsTwin.add("table-join", builder -> table(builder, "a")
        .join(table(builder, "b"), (left, right) -> left + "," + right)
        .toStream().to("out", Stateless.written));
    StreamsTwin.add("table-left-join", builder -> table(builder, "a")
        .leftJoin(table(builder, "b").mapValues(value -> value + "!"), (left, right) -> left + "," + right,
            Named.as("joined"))
        .toStream().to("out", Stateless.written));
    StreamsTwin.add("table-outer-join", builder -> table(builder, "a")
        .outerJoin(table(builder, "b"), (left, right) -> left + "," + right, Materialized.as("both"))
        .filter((key, value) -> value.length() > 8)
        .toStream().to("out"));
    StreamsTwin.add("table-joins", builder -> {
      var joined = table(builder, "a").leftJoin(table(builder, "b"), (left, right) -> left + "," + right);
      joined.outerJoin(table(builder, "c"), (left, right) -> left + ";" + right)
          .groupBy((key, value) -> KeyValue.pair(value, key), Aggregations.grouped)
          .count(Materialized.as("counts")).toStream().to("out");
    });
  }
}
