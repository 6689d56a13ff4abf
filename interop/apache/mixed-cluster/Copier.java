import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Copies partition 0 of a topic in transactions that include the offsets, and aborts some of them:
 * {@code Copier BOOTSTRAP FROM TO}. Prints a line for each commit, and runs until it is stopped.
 * After an error, it continues at the committed offset.
 */
public final class Copier {
    private static final int BATCH = 50;
    private final String bootstrap;
    private final TopicPartition from;
    private final String to;
    private final Random random = new Random(1);
    private long copied = 0;

    private Copier(String bootstrap, String from, String to) {
        this.bootstrap = bootstrap;
        this.from = new TopicPartition(from, 0);
        this.to = to;
    }

    public static void main(String[] args) {
        Copier copier = new Copier(args[0], args[1], args[2]);
        while (true) copier.copyUntilItFails();
    }

    private void copyUntilItFails() {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(producerSettings());
             KafkaConsumer<String, String> consumer = new KafkaConsumer<>(consumerSettings())) {
            producer.initTransactions();
            consumer.assign(List.of(from));
            while (true) copyOnce(producer, consumer);
        } catch (KafkaException error) {
            System.out.println("again: " + error);
        }
    }

    private void copyOnce(KafkaProducer<String, String> producer, KafkaConsumer<String, String> consumer) {
        ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(200));
        if (records.isEmpty()) return;
        producer.beginTransaction();
        for (ConsumerRecord<String, String> record : records) {
            producer.send(new ProducerRecord<>(to, 0, record.key(), record.value()));
        }
        OffsetAndMetadata position = new OffsetAndMetadata(consumer.position(from));
        producer.sendOffsetsToTransaction(Map.of(from, position), consumer.groupMetadata());
        if (random.nextInt(4) == 0) {
            producer.abortTransaction();
            OffsetAndMetadata committed = consumer.committed(java.util.Set.of(from)).get(from);
            consumer.seek(from, committed == null ? 0 : committed.offset());
            return;
        }
        producer.commitTransaction();
        copied += records.count();
        System.out.println("copied " + copied + " to " + position.offset());
    }

    private Map<String, Object> producerSettings() {
        Map<String, Object> settings = new HashMap<>();
        settings.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        settings.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, "copier-of-" + from.topic());
        settings.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, 20_000);
        settings.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, StringSerializer.class);
        settings.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, StringSerializer.class);
        return settings;
    }

    private Map<String, Object> consumerSettings() {
        Map<String, Object> settings = new HashMap<>();
        settings.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        settings.put(ConsumerConfig.GROUP_ID_CONFIG, "copiers-of-" + from.topic());
        settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        settings.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, BATCH);
        settings.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, StringDeserializer.class);
        settings.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, StringDeserializer.class);
        return settings;
    }
}
