import com.fasterxml.jackson.databind.*;
import java.io.*;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.*;
import java.util.*;
import org.apache.iceberg.spark.Spark3Util;
import org.apache.spark.sql.*;
import scala.jdk.javaapi.CollectionConverters;

/** Reads and changes tables: a line of JSON for each request and answer. cells.ts describes the values. */
public class SparkReader {
  public static void main(String[] args) throws Exception {
    var answers = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    var spark = SparkSession.builder().master("local[1]")
        .config("spark.ui.enabled", false)
        .config("spark.log.level", "ERROR")
        .config("spark.local.dir", args[1])
        .config("spark.sql.warehouse.dir", args[1])
        .config("spark.sql.shuffle.partitions", 1)
        // To compile a query takes longer than to interpret it for so few rows.
        .config("spark.sql.codegen.wholeStage", false)
        .config("spark.sql.codegen.factoryMode", "NO_CODEGEN")
        .config("spark.sql.session.timeZone", "UTC")
        .config("spark.sql.datetime.java8API.enabled", true)
        .config("spark.sql.extensions", "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions")
        .config("spark.sql.catalog.lake", "org.apache.iceberg.spark.SparkCatalog")
        .config("spark.sql.catalog.lake.type", "hadoop")
        .config("spark.sql.catalog.lake.warehouse", "file://" + args[0])
        .config("spark.sql.catalog.lake.cache-enabled", false)
        .getOrCreate();
    var json = new ObjectMapper();
    var requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = requests.readLine()) != null; ) {
      try {
        answers.println(json.writeValueAsString(Map.of("result", answer(spark, json.readTree(line)))));
      } catch (Exception error) {
        error.printStackTrace();
        answers.println(json.writeValueAsString(Map.of("error", error.toString())));
      }
    }
    spark.stop();
  }

  static List<Object> answer(SparkSession spark, JsonNode request) throws Exception {
    if (request.has("statements")) {
      for (var statement : request.get("statements")) execute(spark, statement.asText());
      return List.of();
    }
    var table = request.get("table");
    if (table.has("catalog")) {
      spark.conf().set("spark.sql.catalog.rest", "org.apache.iceberg.spark.SparkCatalog");
      spark.conf().set("spark.sql.catalog.rest.type", "rest");
      spark.conf().set("spark.sql.catalog.rest.uri", table.get("catalog").asText());
    }
    var rows = spark.table((table.has("catalog") ? "rest" : "lake") + ".topics." + table.get("name").asText());
    if (request.has("filter")) rows = rows.where(condition(request.get("filter"))).select("_kafka_partition", "_offset");
    return rows.collectAsList().stream().map(SparkReader::cell).toList();
  }

  /** The library expires snapshots in a fraction of the time that Spark's procedure takes. */
  static void execute(SparkSession spark, String statement) throws Exception {
    if (!statement.startsWith("expire ")) spark.sql(statement).collectAsList();
    else
      Spark3Util.loadIcebergTable(spark, statement.substring("expire ".length()))
          .expireSnapshots().expireOlderThan(System.currentTimeMillis()).retainLast(1).commit();
  }

  static Column condition(JsonNode filter) {
    var column = functions.col("`" + filter.get("column").asText() + "`");
    var value = literal(filter.get("value").asText());
    return switch (filter.get("test").asText()) {
      case "=" -> column.equalTo(value);
      case "<" -> column.lt(value);
      case ">=" -> column.geq(value);
      default -> column.isNull();
    };
  }

  static Object literal(String cell) {
    var text = cell.substring(1);
    return switch (cell.charAt(0)) {
      case 'i' -> Long.valueOf(text);
      case 'f' -> Double.longBitsToDouble(HexFormat.fromHexDigitsToLong(text));
      case 'd' -> new BigDecimal(text);
      case 'b' -> HexFormat.of().parseHex(text);
      case 'D' -> LocalDate.ofEpochDay(Long.parseLong(text));
      case 'z' -> instant(text);
      case 't' -> LocalDateTime.ofInstant(instant(text), ZoneOffset.UTC);
      default -> text;
    };
  }

  static Object cell(Object value) {
    if (value == null || value instanceof Boolean) return value;
    if (value instanceof Integer || value instanceof Long) return "i" + value;
    if (value instanceof BigDecimal decimal) return "d" + decimal.toPlainString();
    if (value instanceof Number number)
      return Double.isNaN(number.doubleValue())
          ? "fNaN"
          : "f" + HexFormat.of().toHexDigits(Double.doubleToLongBits(number.doubleValue()));
    if (value instanceof byte[] bytes) return "b" + HexFormat.of().formatHex(bytes);
    if (value instanceof LocalDate date) return "D" + date.toEpochDay();
    if (value instanceof Instant time) return "z" + micros(time);
    if (value instanceof LocalDateTime time) return "t" + micros(time.toInstant(ZoneOffset.UTC));
    if (value instanceof scala.collection.Map<?, ?> map)
      return CollectionConverters.asJava(map).entrySet().stream()
          .map(entry -> Arrays.asList(cell(entry.getKey()), cell(entry.getValue())))
          .sorted(Comparator.comparing(pair -> (String) pair.get(0)))
          .toList();
    if (value instanceof scala.collection.Seq<?> items)
      return CollectionConverters.asJava(items).stream().map(SparkReader::cell).toList();
    if (!(value instanceof Row row)) return "s" + value;
    var fields = new HashMap<String, Object>();
    var names = row.schema().fieldNames();
    for (int index = 0; index < names.length; index++)
      if (!row.isNullAt(index)) fields.put(names[index], cell(row.get(index)));
    return fields;
  }

  static Instant instant(String micros) {
    return Instant.EPOCH.plus(Long.parseLong(micros), java.time.temporal.ChronoUnit.MICROS);
  }

  static long micros(Instant time) {
    return time.getEpochSecond() * 1_000_000 + time.getNano() / 1000;
  }
}
