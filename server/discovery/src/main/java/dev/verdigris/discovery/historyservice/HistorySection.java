package dev.verdigris.discovery.historyservice;

import dev.verdigris.component.Component;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.discovery.frontend.DiscoveryContext;
import dev.verdigris.discovery.frontend.FrontEndType;
import java.time.Duration;
import java.util.List;

/// Declares the keys of [HistoryConfig].
public final class HistorySection implements FrontEndType<HistoryConfig> {
  private static final Key<Duration> RETENTION =
      Key.of("discovery.keep_history_for", Types.seconds(0, Duration.ofDays(365).toSeconds()))
          .orElse(Duration.ofDays(7))
          .describe(
              "Seconds for which this node keeps its [service"
                  + " history](../operations/history.md). 0 turns the history off.");
  private static final Key<Long> SIZE_MIB =
      Key.of("discovery.history_size_mib", Types.number(1, 1024))
          .orElse(32L)
          .describe(
              "The size at which the oldest entries of that history are deleted, from 1 to"
                  + " 1,024.");

  @Override
  public Class<HistoryConfig> type() {
    return HistoryConfig.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(RETENTION, SIZE_MIB);
  }

  @Override
  public HistoryConfig read(Values values) {
    return new HistoryConfig(values.get(RETENTION), values.get(SIZE_MIB) << 20);
  }

  @Override
  public Component<HistoryConfig> create(DiscoveryContext context, HistoryConfig config) {
    return new HistoryComponent(context, config);
  }
}
