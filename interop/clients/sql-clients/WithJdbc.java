import java.math.BigDecimal;
import java.sql.*;
import java.time.*;
import java.util.*;
import org.postgresql.util.PGInterval;

/** PostgreSQL's JDBC driver. It prints a line for each check, as `harness/check-list.ts` reads it. */
public class WithJdbc {
  interface Check {
    void run(Connection connection) throws Exception;
  }

  public static void main(String[] args) {
    // The driver sends the zone when it connects, and adds it to dates.
    TimeZone.setDefault(TimeZone.getTimeZone("America/Sao_Paulo"));
    check("values of every type, before and after the change to binary", WithJdbc::everyType);
    check("a prepared statement beyond the prepare threshold", WithJdbc::prepared);
    check("a fetch size", WithJdbc::fetchSize);
    check("tables, columns and keys in DatabaseMetaData", WithJdbc::metadata);
    check("a denied topic, and a query timeout", WithJdbc::failures);
  }

  static void everyType(Connection connection) throws Exception {
    var statement = connection.prepareStatement(System.getenv("EVERY_TYPE"));
    for (int run = 0; run < 3; run++) {
      var row = statement.executeQuery();
      row.next();
      var expected = Map.<String, Object>ofEntries(
          Map.entry("boolean", true),
          Map.entry("tinyint", (short) -128),
          Map.entry("integer", Integer.MAX_VALUE),
          Map.entry("bigint", Long.MAX_VALUE),
          Map.entry("ubigint", new BigDecimal("18446744073709551615")),
          Map.entry("decimal", new BigDecimal("-12345678901234567890.0123456789")),
          Map.entry("float", 0.1f),
          Map.entry("double", 1e300),
          Map.entry("varchar", "\u017dofie \"\ud83d\ude00\""),
          Map.entry("uuid", UUID.fromString("a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11")),
          Map.entry("date", LocalDate.parse("1969-12-31")),
          Map.entry("time", LocalTime.parse("23:59:59.000001")),
          Map.entry("timestamp", LocalDateTime.parse("2026-03-01T09:30:00.25")),
          Map.entry("timestamptz", OffsetDateTime.parse("2026-03-01T08:30:00.25Z")),
          Map.entry("interval", new PGInterval(0, 0, 3, 0, 0, 4.5)));
      for (var each : expected.entrySet()) {
        equal(row.getObject(each.getKey(), each.getValue().getClass()), each.getValue());
      }
      equal(row.getBytes("blob"), new byte[] {0, -1});
      equal(row.getArray("list").getArray(), new String[] {"a,\"b", null, "NULL"});
      equal(row.getString("json"), "{\"a\":1}");
      equal(row.getString("struct"), "{\"id\":9007199254740993,\"tags\":[[1]]}");
      equal(row.getString("map"), "{\"k\":1.50}");
      equal(row.getObject("nothing"), null);
      equal(row.getMetaData().getScale(row.findColumn("decimal")), 10);
    }
  }

  static void prepared(Connection connection) throws Exception {
    var statement = connection.prepareStatement(
        "SELECT min(id) FROM orders WHERE id > ? AND country = ? AND total > ?"
            + " AND _timestamp >= ? AND _timestamp::DATE = ?");
    for (long run = 0; run < 4; run++) {
      statement.setLong(1, 100 + 4 * run);
      statement.setString(2, "CZ");
      statement.setBigDecimal(3, new BigDecimal("0.25"));
      statement.setTimestamp(4, Timestamp.from(Instant.parse("2026-03-01T00:01:00Z")));
      statement.setDate(5, java.sql.Date.valueOf("2026-02-28"));
      equal(column(statement.executeQuery(), "min(id)"), List.of("" + (104 + 4 * run)));
    }
  }

  static void fetchSize(Connection connection) throws Exception {
    connection.setAutoCommit(false);
    connection.setReadOnly(true);
    var statement = connection.createStatement();
    statement.setFetchSize(700);
    equal(new HashSet<>(column(statement.executeQuery("SELECT id FROM orders"), "id")).size(), 5000);
    // It would never end without the fetch size.
    equal(statement.executeQuery("FROM range(1000000000000000)").next(), true);
    connection.commit();
  }

  static void metadata(Connection connection) throws Exception {
    var metadata = connection.getMetaData();
    equal(connection.getSchema(), "public");
    equal(connection.getTransactionIsolation(), Connection.TRANSACTION_READ_COMMITTED);
    equal(column(metadata.getCatalogs(), "TABLE_CAT"), List.of("odradek"));
    equal(column(metadata.getSchemas(), "TABLE_SCHEM").contains("public"), true);
    var tables = metadata.getTables(null, "public", "%", new String[] {"TABLE"});
    equal(column(tables, "TABLE_NAME"), List.of("orders", "shop.page-views"));
    var types = column(metadata.getColumns(null, "public", "orders", "%"), "TYPE_NAME");
    equal(types.subList(0, 3), List.of("int8", "text", "float8"));
    var times = metadata.getColumns(null, null, "%", "\\_timestamp");
    equal(column(times, "TABLE_NAME"), List.of("orders", "shop.page-views"));
    equal(metadata.getPrimaryKeys(null, "public", "orders").next(), false);
    equal(metadata.getImportedKeys(null, "public", "orders").next(), false);
    equal(metadata.getIndexInfo(null, "public", "orders", false, true).next(), false);
  }

  static void failures(Connection connection) throws Exception {
    var statement = connection.createStatement();
    equal(stateOf(statement, "FROM salaries"), "42P01");
    statement.setQueryTimeout(1);
    equal(stateOf(statement, System.getenv("ENDLESS")), "57014");
    equal(connection.isValid(30), true);
  }

  static String stateOf(Statement statement, String text) {
    try {
      statement.execute(text);
      return "no error";
    } catch (SQLException error) {
      return error.getSQLState();
    }
  }

  static List<String> column(ResultSet rows, String name) throws SQLException {
    var values = new ArrayList<String>();
    while (rows.next()) values.add(rows.getString(name));
    return values;
  }

  static void equal(Object actual, Object expected) {
    if (!Objects.deepEquals(actual, expected)) {
      throw new IllegalStateException(actual + " instead of " + expected);
    }
  }

  static void check(String name, Check check) {
    var env = System.getenv();
    var url = "jdbc:postgresql://%s:%s/odradek?prepareThreshold=2&sslmode=verify-full&sslrootcert=%s"
        .formatted(env.get("PGHOST"), env.get("PGPORT"), env.get("PGSSLROOTCERT"));
    try (var connection = DriverManager.getConnection(url, env.get("PGUSER"), env.get("PGPASSWORD"))) {
      check.run(connection);
      System.out.println("ok\t" + name + "\t");
    } catch (Exception error) {
      var place = Arrays.stream(error.getStackTrace()).filter(at -> at.getClassName().equals("WithJdbc"));
      var reason = error + " " + place.limit(2).toList();
      System.out.println("failed\t" + name + "\t" + reason.replaceAll("\\s+", " "));
    }
  }
}
