package org.apache.kafka.common.test;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A process that runs the nodes of all clusters, started with the command in `kut.host`
 * (`node-host.ts` describes the protocol). It ends with the test run.
 */
final class NodeHost {
    private static NodeHost only;

    private final PrintStream input;
    private final Map<String, CompletableFuture<Void>> asked = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Void>> ended = new ConcurrentHashMap<>();

    private NodeHost(String command) throws IOException {
        Process process = new ProcessBuilder(command.trim().split("\\s+")).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        input = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        // Apache's tests ignore threads with this name when they search for leaked threads.
        Thread reader = new Thread(() -> read(process), "process reaper of the node host");
        reader.setDaemon(true);
        reader.start();
    }

    static synchronized NodeHost of(String command) throws IOException {
        if (only == null) only = new NodeHost(command);
        return only;
    }

    /** Completes exceptionally with the host's answer if that is not `ok`. */
    CompletableFuture<Void> ask(String verb, Path settings, List<String> words) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        asked.put(verb + "\t" + settings, answer);
        StringBuilder line = new StringBuilder(verb).append('\t').append(settings);
        for (String word : words) line.append('\t').append(word);
        synchronized (input) {
            input.println(line);
        }
        return answer;
    }

    /** Completes when the node with these settings has stopped by itself. */
    CompletableFuture<Void> ended(Path settings) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        ended.put(settings.toString(), end);
        return end;
    }

    private void read(Process process) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) heard(line.split("\t", 3));
        } catch (IOException gone) { /* As after its last line. */ }
        RuntimeException gone = new RuntimeException("the host of the nodes is gone");
        for (CompletableFuture<Void> answer : asked.values()) answer.completeExceptionally(gone);
        for (CompletableFuture<Void> end : ended.values()) end.complete(null);
    }

    private void heard(String[] words) {
        if (words.length < 3) return;
        if (words[0].equals("ended")) {
            CompletableFuture<Void> end = ended.get(words[1]);
            if (end != null) end.complete(null);
            return;
        }
        CompletableFuture<Void> answer = asked.remove(words[0] + "\t" + words[1]);
        if (answer == null) return;
        if (words[2].equals("ok")) answer.complete(null);
        else answer.completeExceptionally(new RuntimeException(words[2]));
    }
}
