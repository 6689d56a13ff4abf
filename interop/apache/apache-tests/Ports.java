package org.apache.kafka.common.test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports for nodes. A port is unbound until its node starts, and while the node is stopped. So ports
 * are below those that the system gives out, and come from blocks that one JVM owns by listening
 * on the block's first port, as in `packages/world/src/testing/free-ports.ts`.
 */
final class Ports {
    private static final int LOWEST = 10_000;
    private static final int END = 20_000;
    private static final int BLOCK_SIZE = 100;
    /** A socket without a reference would be closed by the garbage collector. */
    private static final List<ServerSocket> CLAIMS = new ArrayList<>();
    private static int last = LOWEST - 1;

    private Ports() {}

    /** No port is given twice, because the clients of an earlier test may still connect to it. */
    static synchronized int next() throws IOException {
        while (++last < END) {
            boolean startsBlock = last % BLOCK_SIZE == 0;
            ServerSocket socket;
            try {
                socket = new ServerSocket(last, 1, InetAddress.getByName("127.0.0.1"));
            } catch (IOException inUse) {
                if (startsBlock) last += BLOCK_SIZE - 1;
                continue;
            }
            if (startsBlock) {
                CLAIMS.add(socket);
                continue;
            }
            socket.close();
            return last;
        }
        throw new IOException("no free port from " + LOWEST + " to " + END);
    }
}
