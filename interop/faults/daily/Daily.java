import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The application of the suite "daily" with Java's client. `daily.ts` describes the arguments and
 * output.
 */
public final class Daily {
    private static final AtomicBoolean ENDED = new AtomicBoolean();

    private static synchronized void say(String line) {
        System.out.println(line);
        System.out.flush();
    }

    private static Properties common(String bootstrap) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("metadata.max.age.ms", "5000");
        return settings;
    }

    private static void write(String bootstrap, String name, List<String> topics) throws Exception {
        Properties settings = common(bootstrap);
        settings.put("key.serializer", StringSerializer.class.getName());
        settings.put("value.serializer", StringSerializer.class.getName());
        settings.put("transactional.id", name);
        settings.put("max.block.ms", "10000");
        settings.put("request.timeout.ms", "5000");
        settings.put("delivery.timeout.ms", "10000");
        long number = 0;
        while (!ENDED.get()) {
            try (var producer = new KafkaProducer<String, String>(settings)) {
                producer.initTransactions();
                while (!ENDED.get()) {
                    number++;
                    producer.beginTransaction();
                    boolean isSent = true;
                    Map<String, Long> sent = new HashMap<>();
                    for (String topic : topics) {
                        try {
                            producer.send(new ProducerRecord<>(topic, name + " " + number));
                            sent.put(topic, number);
                        } catch (KafkaException error) {
                            isSent = false;
                            break;
                        }
                    }
                    try {
                        if (!isSent) throw new KafkaException("not all could be sent");
                        producer.commitTransaction();
                        for (String topic : sent.keySet()) say("w " + topic + " " + number);
                    } catch (KafkaException error) {
                        producer.abortTransaction();
                    }
                    Thread.sleep(20);
                }
            } catch (KafkaException | IllegalStateException error) {
                say("again " + String.valueOf(error).replace('\n', ' '));
                Thread.sleep(200);
            }
        }
    }

    private static void read(String bootstrap, String name, List<String> topics) {
        Properties settings = common(bootstrap);
        settings.put("key.deserializer", StringDeserializer.class.getName());
        settings.put("value.deserializer", StringDeserializer.class.getName());
        settings.put("group.id", name);
        settings.put("group.protocol", "consumer");
        settings.put("auto.offset.reset", "earliest");
        settings.put("isolation.level", "read_committed");
        settings.put("auto.commit.interval.ms", "500");
        try (var consumer = new KafkaConsumer<String, String>(settings)) {
            consumer.subscribe(topics);
            while (!ENDED.get()) {
                for (var each : consumer.poll(Duration.ofMillis(500))) say("r " + each.topic() + " " + each.value());
            }
        }
    }

    public static void main(String[] args) throws Exception {
        List<String> topics = List.of(args[2].split(","));
        Thread watcher = new Thread(() -> {
            try {
                while (System.in.read() >= 0) continue;
            } catch (java.io.IOException error) {
                // The parent process has ended.
            }
            ENDED.set(true);
        });
        watcher.setDaemon(true);
        watcher.start();
        Thread reader = new Thread(() -> read(args[0], args[1], topics));
        reader.start();
        write(args[0], args[1], topics);
        reader.join();
        System.exit(0);
    }
}
