import java.io.ByteArrayInputStream;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * FirstRun PORT SETTINGS: formats and starts a broker, and runs the console tools with it, all in
 * this JVM. With -XX:ArchiveClassesAtExit (JEP 350), this creates an archive of the classes that
 * brokers and clients load, which halves the start time of later JVMs.
 */
public final class FirstRun {
    private static final long TIMEOUT_S = 60;
    private static final ThreadLocal<CompletableFuture<Integer>> status = new ThreadLocal<>();

    public static void main(String[] args) throws Exception {
        Exit.setExitProcedure((code, message) -> leave(code));
        Exit.setHaltProcedure((code, message) -> leave(code));
        System.setIn(new ByteArrayInputStream("one\ntwo\n".getBytes()));
        int port = Integer.parseInt(args[0]);
        List<String> address = List.of("--bootstrap-server", "127.0.0.1:" + port);
        List<String> topic = List.of("--topic", "first");
        end("kafka.tools.StorageTool", List.of("format", "--standalone", "-t", "first-run-of-classes-0", "-c", args[1]));
        begin("kafka.Kafka", List.of(args[1]));
        awaitListener(port);
        end("org.apache.kafka.tools.TopicCommand", address, topic, List.of("--create"));
        end("org.apache.kafka.tools.ConsoleProducer", address, topic);
        end("org.apache.kafka.tools.consumer.ConsoleConsumer", address, topic,
            List.of("--from-beginning", "--max-messages", "2", "--group", "first"));
        end("org.apache.kafka.tools.consumer.group.ConsumerGroupCommand", address, List.of("--list"));
        end("org.apache.kafka.tools.GetOffsetShell", address);
        end("org.apache.kafka.tools.ConfigCommand", address, List.of("--describe", "--entity-type", "topics"));
        Runtime.getRuntime().exit(0);
    }

    @SafeVarargs
    private static void end(String mainClass, List<String>... args) throws Exception {
        int code = begin(mainClass, args).get(TIMEOUT_S, TimeUnit.SECONDS);
        if (code != 0) throw new IllegalStateException(mainClass + " ended with " + code);
    }

    @SafeVarargs
    private static CompletableFuture<Integer> begin(String mainClass, List<String>... args) throws Exception {
        Method main = Class.forName(mainClass).getMethod("main", String[].class);
        String[] words = List.of(args).stream().flatMap(List::stream).toArray(String[]::new);
        CompletableFuture<Integer> result = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            status.set(result);
            try {
                main.invoke(null, (Object) words);
                result.complete(0);
            } catch (ReflectiveOperationException thrown) {
                result.completeExceptionally(thrown);
            }
        });
        thread.setDaemon(true);
        thread.start();
        return result;
    }

    /** Replaces System.exit. */
    private static void leave(int code) {
        if (status.get() != null) status.get().complete(code);
        while (true) LockSupport.park();
    }

    private static void awaitListener(int port) throws Exception {
        long giveUpAt = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
        while (true) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress("127.0.0.1", port));
                return;
            } catch (java.io.IOException refused) {
                if (System.nanoTime() > giveUpAt) throw refused;
                Thread.sleep(20);
            }
        }
    }
}
