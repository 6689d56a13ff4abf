import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The Java clients of the suite "sick-brokers"; applications.ts describes arguments and output. */
public final class Application {
    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        new Thread(() -> write(args[0], args[1], Integer.parseInt(args[3]), Integer.parseInt(args[4]))).start();
        new Thread(() -> read(args[0], args[1], args[2])).start();
        while (System.in.read() >= 0) continue;
        Runtime.getRuntime().halt(0);
    }

    private static void write(String bootstrap, String topic, int partitions, int everyMs) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        for (long dueMs = System.currentTimeMillis(); ; dueMs += everyMs) {
            java.util.concurrent.locks.LockSupport.parkNanos((dueMs - System.currentTimeMillis()) * 1_000_000);
            for (int partition = 0; partition < partitions; partition++) {
                String value = partition + "/" + dueMs;
                say("sent", value);
                producer.send(new ProducerRecord<>(topic, partition, null, value), (metadata, error) -> {
                    if (error == null) say("acknowledged", value);
                    else say("failed", value + " " + error.getClass().getSimpleName());
                });
            }
        }
    }

    private static void read(String bootstrap, String topic, String group) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", group);
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        while (true) {
            for (var record : consumer.poll(Duration.ofSeconds(1))) say("read", record.value());
        }
    }

    private static void say(String event, String text) {
        System.out.println(System.currentTimeMillis() + " " + event + " " + text);
    }
}
