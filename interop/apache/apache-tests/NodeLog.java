package org.apache.kafka.common.test;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.storage.internals.log.LogCleaner;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.mockito.Mockito;

/**
 * The log of a partition in another process. The methods read its files, or use a client: offsets
 * come from the leader, records are produced, and a segment is rolled by producing a record with
 * `segment.ms` set to 1.
 */
final class NodeLog {
    private static final String LAST_KEY = "rolls";

    private final TopicPartition partition;
    private final File folder;
    private final Admin admin;
    private final Supplier<Producer<byte[], byte[]>> producer;

    private NodeLog(TopicPartition partition, File folder, Admin admin, Supplier<Producer<byte[], byte[]>> producer) {
        this.partition = partition;
        this.folder = folder;
        this.admin = admin;
        this.producer = producer;
    }

    static UnifiedLog of(TopicPartition partition, File folder, Admin admin, Supplier<Producer<byte[], byte[]>> producer) {
        NodeLog log = new NodeLog(partition, folder, admin, producer);
        return Mockito.mock(UnifiedLog.class, call -> switch (call.getMethod().getName()) {
            case "logEndOffset", "highWatermark" -> log.endOffset();
            case "roll" -> log.roll();
            case "logSegments" -> log.segments();
            case "appendAsLeader" -> log.append(call.getArgument(0));
            case "toString" -> folder.toString();
            default -> KafkaClusterTestKit.abort("UnifiedLog", call.getMethod().getName());
        });
    }

    /** Reads the cleaner's checkpoint to find out how far logs are compacted. */
    static LogCleaner cleaner(List<File> folders) {
        return Mockito.mock(LogCleaner.class, call -> switch (call.getMethod().getName()) {
            case "awaitCleaned" -> awaitCleaned(folders, call.getArgument(0), call.getArgument(1), call.getArgument(2));
            case "toString" -> "external cleaner";
            default -> KafkaClusterTestKit.abort("LogCleaner", call.getMethod().getName());
        });
    }

    private static boolean awaitCleaned(List<File> folders, TopicPartition partition, long offset, long waitMs) throws Exception {
        long end = System.currentTimeMillis() + waitMs;
        while (cleanedOffset(folders, partition) < offset) {
            if (System.currentTimeMillis() > end) return false;
            Thread.sleep(100);
        }
        return true;
    }

    private static long cleanedOffset(List<File> folders, TopicPartition partition) throws IOException {
        String start = partition.topic() + " " + partition.partition() + " ";
        for (File folder : folders) {
            try {
                Optional<String> noted = Files.readAllLines(folder.toPath().resolve("cleaner-offset-checkpoint")).stream()
                    .filter(line -> line.startsWith(start)).findFirst();
                if (noted.isPresent()) return Long.parseLong(noted.get().substring(start.length()));
            } catch (NoSuchFileException none) { /* Nothing has been compacted yet. */ }
        }
        return -1;
    }

    private long endOffset() throws Exception {
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest())).partitionResult(partition).get(10, TimeUnit.SECONDS).offset();
    }

    private LogSegment roll() throws Exception {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, partition.topic());
        setSegmentMs(topic, AlterConfigOp.OpType.SET);
        if (partition.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
            admin.alterConsumerGroupOffsets(LAST_KEY, Map.of(partition, new OffsetAndMetadata(0))).all().get(30, TimeUnit.SECONDS);
        } else {
            send(LAST_KEY.getBytes(), null);
        }
        setSegmentMs(topic, AlterConfigOp.OpType.DELETE);
        return null;
    }

    private void setSegmentMs(ConfigResource topic, AlterConfigOp.OpType how) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry("segment.ms", "1"), how);
        admin.incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get(10, TimeUnit.SECONDS);
    }

    private List<LogSegment> segments() {
        List<LogSegment> segments = new ArrayList<>();
        for (File file : Optional.ofNullable(folder.listFiles((parent, name) -> name.endsWith(".log"))).orElse(new File[0])) {
            segments.add(Mockito.mock(LogSegment.class, call -> switch (call.getMethod().getName()) {
                case "log" -> FileRecords.open(file, false);
                default -> KafkaClusterTestKit.abort("LogSegment", call.getMethod().getName());
            }));
        }
        return segments;
    }

    private Object append(MemoryRecords records) throws Exception {
        for (Record record : records.records()) send(bytes(record.key()), bytes(record.value()));
        return null;
    }

    private void send(byte[] key, byte[] value) throws Exception {
        producer.get().send(new ProducerRecord<>(partition.topic(), partition.partition(), key, value)).get(30, TimeUnit.SECONDS);
    }

    private static byte[] bytes(java.nio.ByteBuffer buffer) {
        if (buffer == null) return null;
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
