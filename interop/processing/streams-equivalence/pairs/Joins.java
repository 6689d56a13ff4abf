import static java.time.Duration.ofMillis;

import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KeyValueMapper;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.ValueJoinerWithStreamAndMappedKey;

class Joins {
  static final StreamJoined<String, String, String> texts =
      StreamJoined.with(Serdes.String(), Serdes.String(), Serdes.String());

  static String joined(String left, String right) {
    return left + "," + right;
  }

  static void define() {
    StreamsTwin.add("join", builder -> builder.stream("a", Stateless.texts)
        .join(builder.stream("b", Stateless.texts), Joins::joined,
            JoinWindows.ofTimeDifferenceAndGrace(ofMillis(100), ofMillis(1000)), texts)
        .to("out"));
    StreamsTwin.add("left-join", builder -> builder.stream("a", Stateless.texts)
        .leftJoin(builder.stream("b", Stateless.texts), Joins::joined,
            JoinWindows.ofTimeDifferenceWithNoGrace(ofMillis(40)), texts.withName("pairs"))
        .to("out"));
    StreamsTwin.add("outer-join", builder -> builder.stream("a", Stateless.texts)
        .outerJoin(builder.stream("b", Stateless.texts), (key, left, right) -> key + left + "," + right,
            JoinWindows.ofTimeDifferenceAndGrace(ofMillis(50), ofMillis(200)).after(ofMillis(5)),
            texts.withStoreName("both"))
        .to("out"));
    StreamsTwin.add("join-of-new-keys", builder -> {
      var left = builder.stream("a", Stateless.texts).selectKey((key, value) -> value);
      var right = builder.stream("b", Stateless.texts);
      left.leftJoin(right, Joins::joined, JoinWindows.ofTimeDifferenceWithNoGrace(ofMillis(500)), texts)
          .to("out");
      left.join(right, Joins::joined, JoinWindows.ofTimeDifferenceWithNoGrace(ofMillis(300)), texts)
          .to("out-again");
    });
    StreamsTwin.add("join-with-table", builder -> {
      var stream = builder.stream("a", Stateless.texts);
      var table = Tables.table(builder, "b");
      stream.join(table, Joins::joined).to("out");
      stream.selectKey((key, value) -> value)
          .leftJoin(table.filter((key, value) -> value.length() > 3), Joins::joined,
              Joined.<String, String, String>as("looked-up"))
          .to("out-left");
    });
    StreamsTwin.add("join-with-global-table", builder -> {
      var table = builder.globalTable("b", Stateless.texts);
      var stream = builder.stream("a", Stateless.texts);
      stream.join(table, (key, value) -> value.length() > 3 ? key : "a", Joins::joined).to("out");
      stream.leftJoin(table, (key, value) -> key, Joins::joined, Named.as("global")).to("out-left");
    });
    StreamsTwin.add("join-with-global-table-and-both-keys", builder -> {
      var table = builder.globalTable("b", Stateless.texts);
      var stream = builder.stream("a", Stateless.texts);
      KeyValueMapper<String, String, String> keyOf = (key, value) -> value.length() > 3 ? "a" : null;
      ValueJoinerWithStreamAndMappedKey<String, String, String, String, String> withKeys =
          (key, tableKey, value, other) -> key + "," + tableKey + "," + value + "," + other;
      stream.join(table, keyOf, withKeys).to("out");
      stream.leftJoin(table, keyOf, withKeys).to("out-left");
    });
  }
}
