import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.TableResult;

/**
 * Runs each line of its input as a statement of Flink SQL, in streaming mode with a task for each core. Prints
 * `submitted` when the statement is planned and its job has started, and `done` when that has ended.
 */
public class FlinkNexmark {
  /** Stands for the columns of a view, since a primary key cannot be given to CREATE TABLE AS. */
  static final Pattern COLUMNS = Pattern.compile("COLUMNS_OF\\((\\w+)\\)");

  public static void main(String[] args) throws Exception {
    Configuration settings = new Configuration();
    settings.setString("parallelism.default", "" + Runtime.getRuntime().availableProcessors());
    settings.setString("pipeline.object-reuse", "true");
    settings.setString("table.local-time-zone", "UTC");
    settings.setString("restart-strategy.type", "none");
    settings.setString("taskmanager.memory.managed.size", "1g");
    // The state is on the heap, which is Flink's fastest place for it.
    settings.setString("execution.checkpointing.interval", "10s");
    settings.setString("execution.checkpointing.dir", "file://" + args[0]);
    // These four are the tuning of Nexmark's own suite for Flink.
    settings.setString("table.exec.mini-batch.enabled", "true");
    settings.setString("table.exec.mini-batch.allow-latency", "2s");
    settings.setString("table.exec.mini-batch.size", "50000");
    settings.setString("table.optimizer.distinct-agg.split.enabled", "true");
    settings.setString("table.exec.sink.upsert-materialize", "NONE");
    TableEnvironment tables =
        TableEnvironment.create(
            EnvironmentSettings.newInstance().inStreamingMode().withConfiguration(settings).build());
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      TableResult result =
          tables.executeSql(COLUMNS.matcher(line).replaceAll(view -> columnsOf(tables, view.group(1))));
      System.out.println("submitted");
      result.await();
      System.out.println("done");
    }
    System.exit(0);
  }

  static String columnsOf(TableEnvironment tables, String view) {
    return tables.from(view).getResolvedSchema().getColumns().stream()
        .map(column -> "`" + column.getName() + "` " + column.getDataType().getLogicalType().asSerializableString())
        .collect(Collectors.joining(", "));
  }
}
