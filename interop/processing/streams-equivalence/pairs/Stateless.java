import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.kstream.Branched;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;

class Stateless {
  static final Consumed<String, String> texts = Consumed.with(Serdes.String(), Serdes.String());
  static final Produced<String, String> written = Produced.with(Serdes.String(), Serdes.String());

  static void define() {
    StreamsTwin.add("filter", builder -> builder.stream("a", texts)
        .filter((key, value) -> value != null)
        .filterNot((key, value) -> value.length() > 4)
        .to("out"));
    StreamsTwin.add("map-values", builder -> builder.stream("a", texts)
        .mapValues(value -> value + "!")
        .mapValues((key, value) -> key + value, Named.as("with-key"))
        .to("out", written));
    StreamsTwin.add("map", builder -> builder.stream("a", texts)
        .map((key, value) -> KeyValue.pair(value, key))
        .to("out", written));
    StreamsTwin.add("flat-map", builder -> builder.stream("a", texts)
        .filter((key, value) -> value != null)
        .flatMap((key, value) -> List.of(KeyValue.pair(value, key), KeyValue.pair(key, value)))
        .flatMapValues(value -> Arrays.asList(value, null, "x"))
        .to("out", written));
    StreamsTwin.add("branches", builder -> {
      var branches = builder.stream("a", texts).split(Named.as("size-"))
          .branch((key, value) -> value == null, Branched.as("none"))
          .branch((key, value) -> value.length() < 4, Branched.as("short"))
          .defaultBranch(Branched.as("long"));
      branches.get("size-none").to("none");
      branches.get("size-short").mapValues(value -> value + value).to("out", written);
      branches.get("size-long").to("out-long");
    });
    StreamsTwin.add("merge", builder -> {
      KStream<String, String> first = builder.stream("a", texts);
      KStream<String, String> second = builder.stream("b", texts);
      first.merge(second.peek((key, value) -> { })).merge(first, Named.as("twice")).to("out", written);
    });
    StreamsTwin.add("one-topic-twice", builder -> {
      builder.stream("a", texts).selectKey((key, value) -> value).to("out", written);
      builder.stream("b", texts).foreach((key, value) -> { });
      builder.stream("a", texts).mapValues(value -> value).to((key, value, context) ->
          value == null ? "none" : "out-" + value.length(), written);
    });
    StreamsTwin.add("repartition", builder -> {
      KStream<String, String> stream = builder.stream("a", texts);
      stream.repartition(Repartitioned.with(Serdes.String(), Serdes.String())).to("out", written);
      stream.selectKey((key, value) -> value)
          .repartition(Repartitioned.with(Serdes.String(), Serdes.String()).withName("by-value"))
          .groupByKey(Grouped.with(Serdes.String(), Serdes.String())).count().toStream()
          .to("counts", Produced.with(Serdes.String(), Serdes.Long()));
    });
    StreamsTwin.add("to-table", builder -> {
      KStream<String, String> stream = builder.stream("a", texts);
      stream.toTable().toStream().to("out");
      stream.toTable(Named.as("kept"), org.apache.kafka.streams.kstream.Materialized.as("kept-store"))
          .toStream(Named.as("changes")).to("out-kept", written);
      stream.filter((key, value) -> value != null).selectKey((key, value) -> value)
          .toTable(org.apache.kafka.streams.kstream.Materialized.with(Serdes.String(), Serdes.String()))
          .toStream().to("out-by-value", written);
    });
  }
}
