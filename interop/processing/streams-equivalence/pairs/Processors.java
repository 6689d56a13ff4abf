import java.time.Duration;
import java.util.Set;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyProcessorSupplier;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;

class Processors {
  static StoreBuilder<KeyValueStore<String, String>> store(String name) {
    return Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(name), Serdes.String(), Serdes.String());
  }

  /** Remembers the last value of each key, and tells all of them from time to time. */
  static class Remembering extends ContextualProcessor<String, String, String, String> {
    KeyValueStore<String, String> last;

    @Override
    public void init(ProcessorContext<String, String> context) {
      super.init(context);
      last = context.getStateStore("last");
      context.schedule(Duration.ofMillis(1000), PunctuationType.STREAM_TIME, this::tell);
      context.schedule(Duration.ofMillis(700), PunctuationType.WALL_CLOCK_TIME, time -> tell(time + 1));
    }

    void tell(long time) {
      try (var all = last.all()) {
        all.forEachRemaining(entry -> context().forward(new Record<>(entry.key, entry.value, time), "told"));
      }
      last.delete("b");
    }

    @Override
    public void process(Record<String, String> record) {
      if (record.key() == null) return;
      var before = last.get(record.key());
      last.put(record.key(), record.value());
      context().forward(record.withValue(before + ">" + record.value()), "changes");
    }
  }

  static class Numbering extends ContextualFixedKeyProcessor<String, String, String> {
    @Override
    public void process(FixedKeyRecord<String, String> record) {
      var metadata = context().recordMetadata().get();
      context().forward(record.withValue(metadata.topic() + metadata.offset()).withTimestamp(record.timestamp() + 5));
    }
  }

  static void define() {
    StreamsTwin.topologies.put("processors", () -> new Topology()
        .addSource("source", new StringDeserializer(), new StringDeserializer(), "a", "b")
        .addProcessor("remembering", Remembering::new, "source")
        .addStateStore(store("last"), "remembering")
        .addSink("changes", "out", new StringSerializer(), new StringSerializer(), "remembering")
        .addSink("told", "out-told", new StringSerializer(), new StringSerializer(), "remembering"));
    StreamsTwin.add("processors-in-streams", builder -> {
      var stream = builder.stream("a", Stateless.texts);
      stream.processValues(Numbering::new).to("out", Stateless.written);
      stream.processValues(new FixedKeyProcessorSupplier<String, String, String>() {
        @Override
        public FixedKeyProcessor<String, String, String> get() {
          return new Counting();
        }

        @Override
        public Set<StoreBuilder<?>> stores() {
          return Set.of(store("seen"));
        }
      }, org.apache.kafka.streams.kstream.Named.as("counting")).to("out-counted", Stateless.written);
    });
  }

  static class Counting extends ContextualFixedKeyProcessor<String, String, String> {
    @Override
    public void process(FixedKeyRecord<String, String> record) {
      KeyValueStore<String, String> seen = context().getStateStore("seen");
      var key = "" + record.key();
      var before = seen.putIfAbsent(key, "1");
      if (before != null) seen.put(key, before.length() > 5 ? null : before + "1");
      context().forward(record.withValue(seen.get(key)));
    }
  }
}
