import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * An application's load with Java's clients: producers send keyed events at a fixed rate, and groups
 * read them. bench/src/applications/load-program.ts describes the arguments, and the lines of input
 * and output.
 */
public class ApplicationLoad {
    private static final Map<String, String> settings = new HashMap<>();
    private static final Object lock = new Object();
    /** The latencies of the current step in nanoseconds, from all groups. */
    private static long[] latencies = new long[0];
    private static int consumed;

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> failOnError(null, error));
        for (String argument : args) settings.put(argument.split("=", 2)[0], argument.split("=", 2)[1]);
        List<byte[]> events = Files.readAllLines(Path.of(settings.get("events"))).stream().map(String::getBytes).toList();
        for (int group = 0; group < number("groups"); group++) {
            String name = settings.get("topic") + "-" + group;
            new Thread(() -> consume(name)).start();
        }
        Properties properties = connection();
        properties.put("linger.ms", settings.get("lingerMs"));
        properties.put("compression.type", settings.get("codec"));
        List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
        while (producers.size() < number("producers")) {
            producers.add(new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer()));
        }
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            int[] step = Arrays.stream(line.split(" ")).mapToInt(Integer::parseInt).toArray();
            long deadline = System.nanoTime() + step[2] * 1_000_000L;
            long[] all = new long[step[1] * number("groups")];
            synchronized (lock) {
                latencies = all;
                consumed = 0;
            }
            if (!produce(producers, events, step[0], step[1], deadline) || !isConsumed(deadline)) {
                System.out.println("late");
                break;
            }
            Arrays.sort(all);
            System.out.println(all[all.length / 2] / 1000 + " " + all[(int) (all.length * 0.99)] / 1000);
        }
        Runtime.getRuntime().halt(0);
    }

    private static int number(String name) {
        return Integer.parseInt(settings.get(name));
    }

    private static Properties connection() {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", settings.get("bootstrap"));
        if (!settings.get("authority").isEmpty()) {
            properties.put("security.protocol", "SSL");
            properties.put("ssl.truststore.type", "PEM");
            properties.put("ssl.truststore.location", settings.get("authority"));
        }
        return properties;
    }

    private static void consume(String group) {
        Properties properties = connection();
        properties.put("group.id", group);
        properties.put("auto.offset.reset", "earliest");
        var consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of(settings.get("topic")));
        while (true) {
            var records = consumer.poll(Duration.ofSeconds(1));
            long now = System.nanoTime();
            synchronized (lock) {
                for (var record : records) latencies[consumed++] = now - ByteBuffer.wrap(record.key()).getLong();
            }
        }
    }

    /** The key is the time at which the record was due. Returns false if the deadline came first. */
    private static boolean produce(
            List<KafkaProducer<byte[], byte[]>> producers, List<byte[]> events, int rate, int count, long deadline) {
        String topic = settings.get("topic");
        long start = System.nanoTime();
        for (int n = 0; n < count; n++) {
            long due = start + n * 1_000_000_000L / rate;
            for (long now = System.nanoTime(); now < due; now = System.nanoTime()) {
                LockSupport.parkNanos(Math.max(due - now, 500_000));
            }
            if (n % 1000 == 0 && System.nanoTime() > deadline) return false;
            byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(due).array();
            var record = new ProducerRecord<>(topic, key, events.get(n % events.size()));
            producers.get(n % producers.size()).send(record, ApplicationLoad::failOnError);
        }
        return true;
    }

    private static boolean isConsumed(long deadline) throws InterruptedException {
        for (; System.nanoTime() < deadline; Thread.sleep(5)) {
            synchronized (lock) {
                if (consumed == latencies.length) return true;
            }
        }
        return false;
    }

    private static void failOnError(RecordMetadata sent, Throwable error) {
        if (error == null) return;
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }
}
