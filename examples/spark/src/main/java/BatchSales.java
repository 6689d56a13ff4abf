/**
 * Reads the orders from the Iceberg table in the given warehouse, writes each sum once, and exits.
 * The table has a column for each field, so there is no JSON to parse.
 */
public class BatchSales {
  public static void main(String[] args) {
    var spark = Sales.localSpark()
        .config("spark.sql.catalog.lake", "org.apache.iceberg.spark.SparkCatalog")
        // Tables in a directory, without a catalog server.
        .config("spark.sql.catalog.lake.type", "hadoop")
        .config("spark.sql.catalog.lake.warehouse", args[0])
        .getOrCreate();
    Sales.perHour(spark.table("lake.shop.orders"))
        .write()
        .format("kafka")
        .option("kafka.bootstrap.servers", Sales.SERVERS)
        .option("topic", "spark.batch-sales")
        .save();
    spark.stop();
  }
}
