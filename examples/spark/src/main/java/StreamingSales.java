/**
 * Writes the sums that change, as orders arrive. After a crash Spark repeats its last micro-batch,
 * which writes the same keys and values again, so the last value of each key is right.
 */
public class StreamingSales {
  public static void main(String[] args) throws Exception {
    var orders = Sales.localSpark()
        .getOrCreate()
        .readStream()
        .format("kafka")
        .option("kafka.bootstrap.servers", Sales.SERVERS)
        .option("kafka.isolation.level", "read_committed")
        .option("subscribe", "spark.orders")
        .option("startingOffsets", "earliest")
        .load()
        .selectExpr("from_json(string(value), 'category STRING, timeMs LONG, cents LONG') AS order")
        .select("order.*");
    Sales.perHour(orders)
        .writeStream()
        .outputMode("update")
        .format("kafka")
        .option("kafka.bootstrap.servers", Sales.SERVERS)
        .option("topic", "spark.live-sales")
        // It has the offsets and the sums. Spark commits nothing to a consumer group.
        .option("checkpointLocation", "checkpoints")
        .start()
        .awaitTermination();
  }
}
