import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.processor.StateRestoreListener;

/** The Java side of `npm run bench -- streams`. `bench/src/streams/load.ts` is its twin. */
public class StreamsLoad {
  private static final CompletableFuture<String> result = new CompletableFuture<>();
  private static volatile long startNanos;
  private static volatile long startCpuMs;
  private static long seen;

  public static void main(String[] args) throws Exception {
    Properties load = new Properties();
    for (String arg : args) load.put(arg.split("=", 2)[0], arg.split("=", 2)[1]);
    try (KafkaStreams streams = new KafkaStreams(topology(load), settings(load))) {
      streams.setUncaughtExceptionHandler(error -> {
        result.completeExceptionally(error);
        return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
      });
      if (load.get("topology").equals("restore")) {
        streams.setGlobalStateRestoreListener(new Restore(number(load, "records")));
      }
      streams.start();
      result.get();
    }
    System.out.println(result.get());
  }

  private static Properties settings(Properties load) {
    Properties settings = new Properties();
    settings.put("application.id", load.get("applicationId"));
    settings.put("bootstrap.servers", load.get("bootstrapServers"));
    settings.put("group.protocol", "streams");
    settings.put("processing.guarantee", load.get("guarantee"));
    settings.put("statestore.cache.max.bytes", load.get("cacheBytes"));
    settings.put("state.dir", load.get("stateDir"));
    settings.put("default.dsl.store", load.get("stores").equals("disk") ? "rocksDB" : "in_memory");
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    // The same as in the twin; Java's default is 16 KiB.
    settings.put("producer.batch.size", 256 * 1024);
    return settings;
  }

  private static Topology topology(Properties load) {
    StreamsBuilder builder = new StreamsBuilder();
    String input = load.getProperty("input");
    String output = load.getProperty("output");
    if (load.get("topology").equals("restore")) {
      builder.table(input, Materialized.as("store"));
      return builder.build();
    }
    long warmUp = number(load, "warmUp");
    long records = number(load, "records");
    KStream<String, String> events = builder.<String, String>stream(input).peek((key, value) -> {
      if (++seen == warmUp) start();
      else if (seen == records) stop();
    });
    Produced<String, Long> counts = Produced.with(Serdes.String(), Serdes.Long());
    switch (load.getProperty("topology")) {
      case "stateless" -> events
          .filter((key, value) -> !value.startsWith("skip"))
          .mapValues(value -> value.toUpperCase(Locale.ROOT))
          .to(output);
      case "count" -> events.groupByKey().count().toStream().to(output, counts);
      case "window" -> events.groupByKey()
          .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
          .count()
          .toStream((window, count) -> window.key())
          .to(output, counts);
      case "join" -> events
          .join(builder.<String, String>table("users"), (event, user) -> event + user)
          .to(output);
      default -> throw new IllegalArgumentException("no topology " + load.get("topology"));
    }
    return builder.build();
  }

  private record Restore(long records) implements StateRestoreListener {
    public void onRestoreStart(TopicPartition partition, String store, long from, long to) {
      if (startNanos == 0) start();
    }

    public void onBatchRestored(TopicPartition partition, String store, long offset, long count) {}

    public void onRestoreEnd(TopicPartition partition, String store, long count) {
      seen += count;
      if (seen == records) stop();
    }
  }

  private static void start() {
    startCpuMs = cpuMs();
    startNanos = System.nanoTime();
  }

  private static void stop() {
    long elapsedMs = (System.nanoTime() - startNanos) / 1_000_000;
    try {
      String status = Files.readString(Path.of("/proc/self/status"));
      String peakKib = status.replaceAll("(?s).*VmHWM:\\s+(\\d+).*", "$1");
      result.complete(elapsedMs + " " + (cpuMs() - startCpuMs) + " " + peakKib);
    } catch (java.io.IOException error) {
      result.completeExceptionally(error);
    }
  }

  private static long cpuMs() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
  }

  private static long number(Properties load, String name) {
    return Long.parseLong(load.getProperty(name));
  }
}
