import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Runs transactions with one record of 100 bytes each, one after the other in each of PRODUCERS
 * producers. The first fifth of COUNT is a warm-up. Arguments: BOOTSTRAP TOPIC COUNT PRODUCERS.
 * Prints transactions per second, and the percentiles 50 and 99 of their duration in milliseconds.
 */
public class Transactions {
    public static void main(String[] args) throws Exception {
        int count = Integer.parseInt(args[2]);
        int producers = Integer.parseInt(args[3]);
        var pool = Executors.newFixedThreadPool(producers);
        try {
            List<Future<long[]>> running = IntStream.range(0, producers)
                    .mapToObj(number -> pool.submit(() -> run(args[0], args[1], number, count)))
                    .toList();
            long beganAt = Long.MAX_VALUE;
            long endedAt = 0;
            long[] all = new long[0];
            for (var each : running) {
                long[] result = each.get();
                beganAt = Math.min(beganAt, result[0]);
                endedAt = Math.max(endedAt, result[1]);
                long[] took = Arrays.copyOfRange(result, 2, result.length);
                int before = all.length;
                all = Arrays.copyOf(all, before + took.length);
                System.arraycopy(took, 0, all, before, took.length);
            }
            Arrays.sort(all);
            double rate = all.length / ((endedAt - beganAt) / 1e9);
            double half = all[all.length / 2] / 1e6;
            double most = all[all.length * 99 / 100] / 1e6;
            System.out.printf(Locale.ROOT, "%.1f %.3f %.3f%n", rate, half, most);
        } finally {
            pool.shutdown();
        }
    }

    /** The start and end of the measured transactions, and their durations. */
    private static long[] run(String bootstrap, String topic, int number, int count) throws Exception {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", bootstrap, "transactional.id", topic + "-" + number, "linger.ms", 0);
        var value = new byte[100];
        int warm = count / 5;
        long[] result = new long[2 + count];
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            for (int index = -warm; index < count; index++) {
                long before = System.nanoTime();
                if (index == 0) result[0] = before;
                producer.beginTransaction();
                // Without this wait, the client sometimes fails with INVALID_TXN_STATE at either broker, while its batch is incomplete.
                producer.send(new ProducerRecord<>(topic, value)).get();
                producer.commitTransaction();
                result[1] = System.nanoTime();
                if (index >= 0) result[2 + index] = result[1] - before;
            }
        }
        return result;
    }
}
