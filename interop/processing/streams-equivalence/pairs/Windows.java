import static java.time.Duration.ofMillis;

import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.SlidingWindows;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.Suppressed.BufferConfig;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.WindowStore;

class Windows {
  static KGroupedStream<String, String> group(StreamsBuilder builder) {
    return builder.stream("a", Stateless.texts).groupByKey();
  }

  static void define() {
    StreamsTwin.add("tumbling", builder -> group(builder)
        .windowedBy(TimeWindows.ofSizeAndGrace(ofMillis(100), ofMillis(500)))
        .count().toStream().to("out"));
    StreamsTwin.add("hopping", builder -> group(builder)
        .windowedBy(TimeWindows.ofSizeAndGrace(ofMillis(100), ofMillis(50)).advanceBy(ofMillis(30)))
        .aggregate(() -> "", (key, value, sum) -> sum.length() > 9 ? null : sum + value, Named.as("hops"),
            Materialized.as("hopping"))
        .toStream().to("out"));
    StreamsTwin.add("window-reduce", builder -> group(builder)
        .windowedBy(TimeWindows.ofSizeWithNoGrace(ofMillis(1000)))
        .reduce((sum, value) -> sum + value, Materialized.with(Serdes.String(), Serdes.String()))
        .toStream((window, value) -> window.key() + window.window().start()).to("out", Stateless.written));
    StreamsTwin.add("hopping-on-close", builder -> group(builder)
        .windowedBy(TimeWindows.ofSizeAndGrace(ofMillis(100), ofMillis(200)).advanceBy(ofMillis(50)))
        .emitStrategy(EmitStrategy.onWindowClose())
        .count(Materialized.<String, Long, WindowStore<Bytes, byte[]>>with(Serdes.String(), Serdes.Long())
            .withRetention(ofMillis(86_400_000))).toStream().to("out"));
    StreamsTwin.add("sliding", builder -> group(builder)
        .windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(ofMillis(60), ofMillis(3000)))
        .aggregate(() -> "", (key, value, sum) -> sum + value.length(), Materialized.as("sliding"))
        .toStream().to("out"));
    StreamsTwin.add("sliding-on-close", builder -> group(builder)
        .windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(ofMillis(50), ofMillis(100)))
        .emitStrategy(EmitStrategy.onWindowClose())
        .reduce((sum, value) -> sum + value, Materialized.<String, String, WindowStore<Bytes, byte[]>>with(Serdes.String(), Serdes.String())
            .withRetention(ofMillis(86_400_000))).toStream().to("out"));
    StreamsTwin.add("sessions", builder -> group(builder)
        .windowedBy(SessionWindows.ofInactivityGapAndGrace(ofMillis(80), ofMillis(1000)))
        .count(Materialized.as("sessions")).toStream().to("out"));
    StreamsTwin.add("session-aggregate", builder -> group(builder)
        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(ofMillis(300)))
        .aggregate(() -> "", (key, value, sum) -> sum + value, (key, one, other) -> one + "+" + other,
            Materialized.with(Serdes.String(), Serdes.String()))
        .toStream().to("out"));
    StreamsTwin.add("sessions-on-close", builder -> group(builder)
        .windowedBy(SessionWindows.ofInactivityGapAndGrace(ofMillis(50), ofMillis(100)))
        .emitStrategy(EmitStrategy.onWindowClose())
        .reduce((sum, value) -> sum + value, Materialized.<String, String, SessionStore<Bytes, byte[]>>with(Serdes.String(), Serdes.String())
            .withRetention(ofMillis(86_400_000))).toStream().to("out"));
    StreamsTwin.add("final-results", builder -> group(builder)
        .windowedBy(TimeWindows.ofSizeAndGrace(ofMillis(100), ofMillis(300)))
        .reduce((sum, value) -> sum + value)
        .suppress(Suppressed.untilWindowCloses(BufferConfig.unbounded()))
        .toStream().to("out"));
    StreamsTwin.add("held-back", builder -> group(builder)
        .reduce((sum, value) -> value.equals("one") ? null : value)
        .suppress(Suppressed.<String>untilTimeLimit(ofMillis(200), BufferConfig.maxRecords(3)).withName("held"))
        .toStream().to("out"));
  }
}
