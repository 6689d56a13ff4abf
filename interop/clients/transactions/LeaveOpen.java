import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Starts a transaction, writes one record, and dies. Arguments: BOOTSTRAP TOPIC TRANSACTIONAL_ID.
 */
public class LeaveOpen {
    public static void main(String[] args) throws Exception {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", args[0], "transactional.id", args[2], "transaction.timeout.ms", 600000);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(args[1], 0, null, "open")).get();
        // The transaction stays open, as when a process is killed.
        Runtime.getRuntime().halt(0);
    }
}
