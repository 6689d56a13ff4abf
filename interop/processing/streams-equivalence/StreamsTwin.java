import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.internals.StreamsRebalanceData;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.StreamThread;
import org.apache.kafka.streams.test.TestRecord;

/**
 * Runs topologies of Kafka Streams over the records that a file has, and writes down what comes out:
 * the text of each topology, and every record of every topic that it wrote to.
 *
 * StreamsTwin INPUT OUTPUT
 */
public class StreamsTwin {
  static final Map<String, Supplier<Topology>> topologies = new LinkedHashMap<>();
  static final HexFormat hex = HexFormat.of();

  static void add(String name, Consumer<StreamsBuilder> define) {
    topologies.put(name, () -> {
      StreamsBuilder builder = new StreamsBuilder();
      define.accept(builder);
      return builder.build();
    });
  }

  public static void main(String[] args) throws Exception {
    Stateless.define();
    Aggregations.define();
    Windows.define();
    Tables.define();
    Joins.define();
    Versioned.define();
    ForeignKeys.define();
    Processors.define();
    Optimized.define();
    CustomState.define();
    try (BufferedReader in = Files.newBufferedReader(Path.of(args[0]));
        BufferedWriter out = Files.newBufferedWriter(Path.of(args[1]))) {
      Twin twin = null;
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] words = line.split(" ", -1);
        if (words[0].equals("pair")) {
          if (twin != null) twin.finish();
          twin = new Twin(words[1], out);
        } else twin.take(words);
      }
      if (twin != null) twin.finish();
    }
    // Threads of metrics may live on.
    System.exit(0);
  }

  static class Twin {
    final TopologyTestDriver driver;
    final BufferedWriter out;

    Twin(String name, BufferedWriter out) throws Exception {
      this.out = out;
      Topology topology = topologies.get(name).get();
      out.write("pair " + name + "\n");
      for (String line : topology.describe().toString().split("\n", -1)) out.write("text " + line + "\n");
      Properties settings = new Properties();
      settings.put(StreamsConfig.APPLICATION_ID_CONFIG, "twin");
      // It must be there, and nobody connects to it.
      settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "nowhere:0");
      settings.put(StreamsConfig.STATE_DIR_CONFIG, Files.createTempDirectory("streams-twin").toString());
      settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
      settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
      settings.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
      driver = new TopologyTestDriver(topology, settings, Instant.ofEpochMilli(0));
      for (String line : toldOf(topology, new StreamsConfig(settings))) out.write("told " + line + "\n");
    }

    void take(String[] words) {
      if (words[0].equals("clock")) {
        driver.advanceWallClockTime(Duration.ofMillis(Long.parseLong(words[1])));
        return;
      }
      RecordHeaders headers = new RecordHeaders();
      for (int at = 5; at < words.length; at += 2) headers.add(words[at], bytes(words[at + 1]));
      var record = new TestRecord<>(bytes(words[3]), bytes(words[4]), headers, Long.parseLong(words[2]));
      driver.createInputTopic(words[1], new ByteArraySerializer(), new ByteArraySerializer()).pipeInput(record);
    }

    void finish() throws Exception {
      for (String topic : new TreeSet<>(driver.producedTopicNames())) {
        var records = driver.createOutputTopic(topic, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        while (!records.isEmpty()) {
          TestRecord<byte[], byte[]> record = records.readRecord();
          StringBuilder line = new StringBuilder("record " + topic);
          line.append(' ').append(record.timestamp() == null ? "now" : record.timestamp());
          line.append(' ').append(text(record.key())).append(' ').append(text(record.value()));
          for (Header header : record.headers()) {
            line.append(' ').append(header.key()).append(' ').append(text(header.value()));
          }
          out.write(line.append('\n').toString());
        }
      }
      driver.close();
    }
  }

  /** What members tell their group's coordinator of a topology. No public method gives it. */
  @SuppressWarnings("unchecked")
  static List<String> toldOf(Topology topology, StreamsConfig settings) throws Exception {
    Field builder = Topology.class.getDeclaredField("internalTopologyBuilder");
    builder.setAccessible(true);
    Method tell = StreamThread.class.getDeclaredMethod(
        "initBrokerTopology", StreamsConfig.class, InternalTopologyBuilder.class);
    tell.setAccessible(true);
    Map<String, StreamsRebalanceData.Subtopology> told;
    try {
      told = (Map<String, StreamsRebalanceData.Subtopology>) tell.invoke(null, settings, builder.get(topology));
    } catch (InvocationTargetException refused) {
      return List.of("nothing: " + refused.getCause().getMessage());
    }
    List<String> lines = new ArrayList<>();
    for (var entry : new TreeMap<>(told).entrySet()) {
      var part = entry.getValue();
      lines.add("subtopology " + entry.getKey());
      lines.add("reads " + new TreeSet<>(part.sourceTopics()));
      lines.add("writes " + new TreeSet<>(part.repartitionSinkTopics()));
      for (var topics : List.of(part.repartitionSourceTopics(), part.stateChangelogTopics())) {
        for (var topic : new TreeMap<>(topics).entrySet()) {
          lines.add(topic.getKey() + " " + topic.getValue().numPartitions().orElse(0) + " "
              + new TreeMap<>(topic.getValue().topicConfigs()));
        }
      }
      for (var group : part.copartitionGroups()) lines.add("together " + group);
    }
    return lines;
  }

  static byte[] bytes(String text) {
    return text.equals("-") ? null : hex.parseHex(text);
  }

  static String text(byte[] bytes) {
    return bytes == null ? "-" : hex.formatHex(bytes);
  }
}
