import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The Java clients of the suite "operations"; load.ts describes arguments and output. */
public final class Load {
    private static String bootstrap;
    private static String topic;
    private static int partitions;
    private static volatile boolean isWriting = true;

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        topic = args[1];
        partitions = Integer.parseInt(args[2]);
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
        new Thread(() -> write("java")).start();
        new Thread(() -> writeTransactions("java-transactional")).start();
        new Thread(Load::read).start();
        while (System.in.read() >= 0) isWriting = false;
        System.exit(0);
    }

    private static void write(String name) {
        try (var producer = producer(Map.of())) {
            for (int number = 0; isWriting; number++) {
                for (int partition = 0; partition < partitions; partition++) {
                    var record = record(name, partition, number);
                    producer.send(record, (metadata, error) -> {
                        if (error == null) System.out.println("acknowledged " + record.value());
                        else fail(error);
                    });
                }
                pause(100);
            }
        }
        System.out.println("finished");
    }

    private static void writeTransactions(String name) {
        try (var producer = producer(Map.of("transactional.id", name))) {
            producer.initTransactions();
            for (int number = 0; isWriting; number++) {
                producer.beginTransaction();
                if (!commit(producer, name, number)) producer.abortTransaction();
                pause(200);
            }
        }
        System.out.println("finished");
    }

    private static boolean commit(KafkaProducer<String, String> producer, String name, int number) {
        try {
            for (int partition = 0; partition < partitions; partition++) {
                producer.send(record(name, partition, number));
            }
            producer.flush();
            if (number % 5 == 4) return false;
            producer.commitTransaction();
        } catch (KafkaException error) {
            // If the error is fatal or the result unknown, the abort throws.
            error.printStackTrace();
            return false;
        }
        for (int partition = 0; partition < partitions; partition++) {
            System.out.println("acknowledged " + record(name, partition, number).value());
        }
        return true;
    }

    private static void read() {
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", bootstrap,
            "group.id", "java",
            "group.protocol", "consumer",
            "auto.offset.reset", "earliest",
            "auto.commit.interval.ms", 500,
            "isolation.level", "read_committed");
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        while (true) {
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                System.out.println("read " + record.value() + " " + record.offset());
            }
        }
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> more) {
        var settings = new HashMap<>(more);
        settings.putAll(Map.of("bootstrap.servers", bootstrap, "acks", "all", "enable.idempotence", true));
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static ProducerRecord<String, String> record(String name, int partition, int number) {
        return new ProducerRecord<>(topic, partition, null, name + "/" + partition + " " + number);
    }

    private static void pause(long ms) {
        java.util.concurrent.locks.LockSupport.parkNanos(ms * 1_000_000);
    }

    private static void fail(Throwable error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }
}
