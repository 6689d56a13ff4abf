package org.apache.kafka.common.test;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A started node: a separate process, or one of several in a host. */
interface RunningNode {
    boolean isAlive();

    /** Completes when the node is ready, if the node reports that. */
    CompletableFuture<Void> started();

    /** Returns when the node has stopped. */
    void stop();

    /** Stops the node; completes when it has stopped or failed to. */
    CompletableFuture<Void> leave();

    static RunningNode process(List<String> command, Path log) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        return new RunningNode() {
            @Override
            public CompletableFuture<Void> started() {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public boolean isAlive() {
                return process.isAlive();
            }

            @Override
            public void stop() {
                process.destroy();
                try {
                    if (!process.waitFor(30, TimeUnit.SECONDS)) process.destroyForcibly().waitFor();
                } catch (InterruptedException interrupted) {
                    throw new RuntimeException(interrupted);
                }
            }

            @Override
            public CompletableFuture<Void> leave() {
                process.destroy();
                return process.onExit().orTimeout(10, TimeUnit.SECONDS).handle((exited, late) -> {
                    process.destroyForcibly();
                    return null;
                });
            }
        };
    }

    /** Returns immediately. `isAlive` is true until the node has failed to start. */
    static RunningNode hosted(NodeHost host, Path settings, Path log) {
        CompletableFuture<Void> ended = host.ended(settings);
        CompletableFuture<Void> started = host.ask("start", settings, List.of(log.toString()));
        started.whenComplete((nothing, failure) -> { if (failure != null) ended.complete(null); });
        return new RunningNode() {
            @Override
            public CompletableFuture<Void> started() {
                return started;
            }

            @Override
            public boolean isAlive() {
                return !ended.isDone();
            }

            @Override
            public void stop() {
                try {
                    host.ask("stop", settings, List.of()).get(60, TimeUnit.SECONDS);
                } catch (InterruptedException | ExecutionException | TimeoutException failure) {
                    throw new RuntimeException(settings + " does not stop in order", failure);
                } finally {
                    ended.complete(null);
                }
            }

            @Override
            public CompletableFuture<Void> leave() {
                ended.complete(null);
                return host.ask("stop", settings, List.of()).exceptionally(failure -> null);
            }
        };
    }
}
