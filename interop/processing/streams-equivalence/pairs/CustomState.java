import java.time.Instant;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Printed;
import org.apache.kafka.streams.kstream.UnlimitedWindows;
import org.apache.kafka.streams.kstream.ValueTransformerWithKey;
import org.apache.kafka.streams.processor.ProcessorContext;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.TimestampedKeyValueStoreWithHeaders;
import org.apache.kafka.streams.state.ValueTimestampHeaders;

class CustomState {
  static class Writing extends ContextualProcessor<String, String, Void, Void> {
    @Override
    public void process(Record<String, String> record) {
      KeyValueStore<String, String> store = context().getStateStore("shared");
      if (record.key() != null) store.put(record.key(), record.value());
    }
  }

  static class Reading extends ContextualProcessor<String, String, String, String> {
    @Override
    public void process(Record<String, String> record) {
      KeyValueStore<String, String> store = context().getStateStore("shared");
      if (record.key() != null) context().forward(record.withValue(store.get(record.key())));
    }
  }

  static class Exclaiming implements ValueTransformerWithKey<String, String, String> {
    ProcessorContext context;

    public void init(ProcessorContext context) {
      this.context = context;
    }

    public String transform(String key, String value) {
      return value == null ? null : key + value + "!";
    }

    public void close() {}
  }

  static class Previous extends Exclaiming {
    @Override
    public String transform(String key, String value) {
      KeyValueStore<String, String> store = context.getStateStore("shared");
      String before = store.get(key);
      store.put(key, value);
      return before;
    }
  }

  static class Delaying extends ContextualProcessor<String, String, String, String> {
    @Override
    public void process(Record<String, String> record) {
      TimestampedKeyValueStoreWithHeaders<String, String> store = context().getStateStore("records");
      if (record.key() == null) return;
      var before = store.get(record.key());
      store.put(record.key(), ValueTimestampHeaders.make(record.value(), record.timestamp(), record.headers()));
      if (before != null) context().forward(new Record<>(record.key(), before.value(), before.timestamp(), before.headers()));
    }
  }

  static void define() {
    StreamsTwin.add("state-with-headers", builder -> {
      builder.addStateStore(Stores.timestampedKeyValueStoreWithHeadersBuilder(
          Stores.persistentTimestampedKeyValueStoreWithHeaders("records"), Serdes.String(), Serdes.String()));
      builder.stream("a", Stateless.texts).process(Delaying::new, "records").to("out");
    });
    StreamsTwin.add("state-of-transform-values", builder -> {
      builder.addStateStore(Processors.store("shared"));
      builder.table("a", Stateless.texts).transformValues(Previous::new, Materialized.as("previous"), "shared")
          .toStream().to("out");
    });
    StreamsTwin.add("state-looked-up-through-transform-values", builder ->
        builder.table("a", Stateless.texts).transformValues(Exclaiming::new, Materialized.with(null, null))
            .outerJoin(builder.table("b", Stateless.texts), Optimized::pair).toStream().to("out"));
    StreamsTwin.add("state-of-unlimited-windows", builder -> {
      var stream = builder.stream("a", Stateless.texts);
      stream.filter((key, value) -> false).print(Printed.toSysOut());
      stream.groupByKey().windowedBy(UnlimitedWindows.of().startOn(Instant.ofEpochMilli(500))).count()
          .toStream().to("out");
    });
    StreamsTwin.add("state-in-a-global-store", builder -> {
      builder.addGlobalStore(Processors.store("shared"), "a", Stateless.texts, Writing::new);
      builder.stream("b", Stateless.texts).process(Reading::new).to("out");
    });
    StreamsTwin.topologies.put("state-in-a-read-only-store", () -> new Topology()
        .addReadOnlyStateStore(Processors.store("shared"), "table", new StringDeserializer(), new StringDeserializer(),
            "a", "writing", Writing::new)
        .addSource("source", "b")
        .addProcessor("reading", Reading::new, "source")
        .connectProcessorAndStateStores("reading", "shared")
        .addSink("sink", "out", "reading"));
    StreamsTwin.add("state-with-changelog-settings", builder ->
        builder.table("a", Stateless.texts, Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("table")
            .withLoggingEnabled(Map.of("cleanup.policy", "compact,delete", "retention.ms", "1000"))));
  }
}
