import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.storage.*;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

/** Runs each case of a file through Apache Kafka's plugin, as plugins.ts does through ours. */
@SuppressWarnings("unchecked")
public class Plugins {
  record Case(String name, Map<String, String> config, String input) {}

  static final JsonConverter json = new JsonConverter();

  public static void main(String[] args) throws Exception {
    json.configure(Map.of("replace.null.with.default", "false"), false);
    var mapper = new ObjectMapper();
    var results = new ArrayList<List<String>>();
    for (var each : mapper.readValue(new File(args[0]), Case[].class)) {
      try {
        results.add(run(each));
      } catch (RuntimeException error) {
        results.add(List.of("refused"));
      }
    }
    mapper.writeValue(new File(args[1]), results);
  }

  static List<String> run(Case given) throws Exception {
    var plugin = Class.forName(given.name).getConstructor().newInstance();
    var data = json.toConnectData("", given.input == null ? null : given.input.getBytes(StandardCharsets.UTF_8));
    if (plugin instanceof Converter converter) {
      converter.configure(given.config, false);
      var bytes = converter.fromConnectData("", data.schema(), data.value());
      return Arrays.asList(text(bytes), shown(converter.toConnectData("", bytes)));
    }
    ((Configurable) plugin).configure(given.config);
    var record = new SinkRecord("shop.orders", 2, data.schema(), data.value(), data.schema(), data.value(),
        7, 1700000000123L, TimestampType.CREATE_TIME);
    record.headers().addString("trace", "abc");
    if (plugin instanceof Predicate) return List.of("" + ((Predicate<SinkRecord>) plugin).test(record));
    record = ((Transformation<SinkRecord>) plugin).apply(record);
    if (record == null) return List.of();
    var result = new ArrayList<>(List.of(record.topic()));
    result.add(shown(new SchemaAndValue(record.keySchema(), record.key())));
    result.add(shown(new SchemaAndValue(record.valueSchema(), record.value())));
    for (var header : record.headers()) {
      var bytes = new SimpleHeaderConverter().fromConnectHeader("", "", header.schema(), header.value());
      result.add(header.key() + "=" + text(bytes));
    }
    return result;
  }

  static String shown(SchemaAndValue data) {
    return text(json.fromConnectData("", data.schema(), data.value()));
  }

  static String text(byte[] bytes) {
    return bytes == null ? null : new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
