import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs main classes one after the other, because starting a JVM for each would take longer than
 * most of them run.
 *
 * Each line of standard input describes a program: the file for its standard input (or nothing),
 * the files for its output and errors, the class, and its arguments, separated by spaces and
 * URL-encoded. After its end, a line on standard output contains its exit status. Leftovers of a
 * program, such as threads, are not cleaned up.
 */
public final class JavaSession {
    private static final ConcurrentLinkedQueue<Runnable> hooks = new ConcurrentLinkedQueue<>();
    /** Inherited by the threads of a program, but not seen by later programs. */
    private static final InheritableThreadLocal<CompletableFuture<Integer>> status =
        new InheritableThreadLocal<>();

    public static void main(String[] args) throws Exception {
        Exit.setExitProcedure((code, message) -> leave(code));
        Exit.setHaltProcedure((code, message) -> leave(code));
        Exit.setShutdownHookAdder((name, hook) -> hooks.add(hook));
        PrintStream done = System.out;
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] words = Arrays.stream(line.split(" ", -1))
                .map(word -> URLDecoder.decode(word, StandardCharsets.UTF_8))
                .toArray(String[]::new);
            done.println(run(words[0], words[1], words[2],
                words[3], Arrays.copyOfRange(words, 4, words.length)));
        }
        // Leftover threads would keep the JVM running.
        Runtime.getRuntime().halt(0);
    }

    private static int run(
        String input, String output, String errors, String mainClass, String[] args)
        throws Exception {
        try (InputStream in =
                input.isEmpty() ? InputStream.nullInputStream() : new FileInputStream(input);
            PrintStream out = new Output(output);
            PrintStream err = new Output(errors)) {
            System.setIn(in);
            System.setOut(out);
            System.setErr(err);
            CompletableFuture<Integer> result = new CompletableFuture<>();
            status.set(result);
            Thread thread = new Thread(() -> result.complete(call(mainClass, args)));
            thread.setDaemon(true);
            thread.start();
            int code = result.get();
            // The console producer flushes in a shutdown hook.
            for (Runnable hook = hooks.poll(); hook != null; hook = hooks.poll()) hook.run();
            return code;
        }
    }

    private static int call(String mainClass, String[] args) {
        try {
            Class.forName(mainClass).getMethod("main", String[].class).invoke(null, (Object) args);
            return 0;
        } catch (InvocationTargetException thrown) {
            thrown.getCause().printStackTrace();
        } catch (ReflectiveOperationException thrown) {
            thrown.printStackTrace();
        }
        return 1;
    }

    /**
     * Replaces System.exit: blocks the program's thread. The program would catch and report an
     * exception.
     */
    private static void leave(int code) {
        CompletableFuture<Integer> result = status.get();
        if (result != null) result.complete(code);
        while (true) LockSupport.park();
    }

    /** Buffers the output, and writes it in large pieces. */
    private static final class Output extends PrintStream {
        Output(String file) throws IOException {
            super(new BufferedOutputStream(new FileOutputStream(file), 1 << 16),
                false, StandardCharsets.UTF_8);
        }

        /**
         * The console consumer calls this after each record, and a PrintStream would flush each
         * time.
         */
        @Override
        public boolean checkError() {
            return false;
        }
    }

    private JavaSession() {
    }
}
