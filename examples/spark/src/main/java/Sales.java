import static org.apache.spark.sql.functions.*;

import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/** What the streaming query and the batch share: Spark and the computation. */
class Sales {
  static final String SERVERS = System.getenv().getOrDefault("BOOTSTRAP_SERVERS", "localhost:9092");

  static SparkSession.Builder localSpark() {
    return SparkSession.builder()
        .appName("sales")
        .master("local[2]")
        .config("spark.ui.enabled", false)
        .config("spark.driver.host", "127.0.0.1")
        .config("spark.driver.bindAddress", "127.0.0.1")
        // The default of 200 is for a cluster.
        .config("spark.sql.shuffle.partitions", 2)
        // A streaming query would turn it off, with a warning.
        .config("spark.sql.adaptive.enabled", false);
  }

  /** From orders to records with the sums of each category and hour. */
  static Dataset<Row> perHour(Dataset<Row> orders) {
    return orders
        .withColumn("time", timestamp_millis(col("timeMs")))
        // Lets the streaming query forget old hours. A batch ignores it.
        .withWatermark("time", "1 day")
        .groupBy(col("category"), window(col("time"), "1 hour"))
        .agg(count("*").as("orders"), sum("cents").as("cents"))
        .selectExpr(
            "concat(category, '@', unix_millis(window.start)) AS key",
            "to_json(struct(orders, cents)) AS value");
  }
}
