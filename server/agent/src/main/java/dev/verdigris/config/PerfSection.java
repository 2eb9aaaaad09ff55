package dev.verdigris.config;

import static dev.verdigris.component.config.Types.number;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Section;
import dev.verdigris.component.config.Values;
import java.time.Duration;
import java.util.List;

/// `[perf]`: resource limits.
final class PerfSection implements Section<Config.Perf> {
  private static final Key<Long> WAL_THRESHOLD =
      Key.of("perf.wal_threshold_mb", number(1, 1 << 20))
          .orElse(Config.Perf.WAL_THRESHOLD_MIB)
          .reloadable()
          .describe(
              "[Write-ahead log](limits.md#write-ahead-log) size in MiB (at least 1) at which"
                  + " blocking queries are logged. They are canceled at twice this size. A value"
                  + " below 64 also restarts the log earlier. Higher values allow longer queries,"
                  + " but use more disk and slow crash recovery.");

  /// Corrosion accepts any number, so a larger one than the maximum counts as the maximum.
  private static final Key<Long> BATCH_DELAY_MILLIS =
      Key.of("perf.apply_queue_timeout", number(0, Long.MAX_VALUE))
          .orElse(BatchPolicy.DEFAULT.delay().toMillis())
          .reloadable()
          .describe(
              "The batching delay: how many milliseconds a change may wait to [share a message or a"
                  + " commit](../design/broadcast.md#batching) with others, above 50 changes per"
                  + " second. It waits only once on its way to each node. Values above 250 count as"
                  + " 250. Use the same value on all nodes. 0 turns the wait off, which lowers the"
                  + " latency of replication and raises [every host's"
                  + " cost](../performance.md#resource-use-per-host).");

  @Override
  public Class<Config.Perf> type() {
    return Config.Perf.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(WAL_THRESHOLD, BATCH_DELAY_MILLIS);
  }

  @Override
  public Config.Perf read(Values values) {
    long delayMillis = Math.min(values.get(BATCH_DELAY_MILLIS), BatchPolicy.DELAY_MAX.toMillis());
    return new Config.Perf(values.get(WAL_THRESHOLD), Duration.ofMillis(delayMillis));
  }
}
