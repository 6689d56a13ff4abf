import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.types.Row;
import org.apache.flink.util.CloseableIterator;

/**
 * `FlinkSql BOOTSTRAP STATEMENT TOPIC…`: runs the statement over each topic of JSON orders in turn, as
 * a batch job with a task for each core. Prints a line for each: the seconds, then the rows' values.
 */
public class FlinkSql {
  public static void main(String[] args) throws Exception {
    Configuration settings = new Configuration();
    settings.setString("parallelism.default", "" + Runtime.getRuntime().availableProcessors());
    settings.setString("pipeline.object-reuse", "true");
    TableEnvironment tables =
        TableEnvironment.create(
            EnvironmentSettings.newInstance().inBatchMode().withConfiguration(settings).build());
    for (int index = 2; index < args.length; index++) {
      // Only the columns that the statement uses, so that Flink converts no others.
      tables.executeSql(
          """
          CREATE TEMPORARY TABLE orders (country STRING, amount DOUBLE) WITH (
            'connector' = 'kafka', 'format' = 'json', 'topic' = '%s',
            'properties.bootstrap.servers' = '%s', 'properties.group.id' = 'flink',
            'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset',
            'scan.parallelism' = '%d')
          """
              .formatted(args[index], args[0], Runtime.getRuntime().availableProcessors()));
      long start = System.nanoTime();
      StringBuilder values = new StringBuilder();
      try (CloseableIterator<Row> rows = tables.executeSql(args[1]).collect()) {
        while (rows.hasNext()) {
          Row row = rows.next();
          for (int field = 0; field < row.getArity(); field++) values.append(" " + row.getField(field));
        }
        System.out.println((System.nanoTime() - start) / 1e9 + values.toString());
      }
      tables.executeSql("DROP TEMPORARY TABLE orders");
    }
    System.exit(0);
  }
}
