package dev.verdigris.config;

import static dev.verdigris.component.config.Types.number;

import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Section;
import dev.verdigris.component.config.Values;
import java.util.List;

/// `[perf]`: resource limits.
final class PerfSection implements Section<Config.Perf> {
  private static final Key<Long> WAL_THRESHOLD =
      Key.of("perf.wal_threshold_mb", number(1, 1 << 20))
          .orElse(Config.Perf.WAL_THRESHOLD_MIB)
          .reloadable();

  @Override
  public Class<Config.Perf> type() {
    return Config.Perf.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(WAL_THRESHOLD);
  }

  @Override
  public Config.Perf read(Values values) {
    return new Config.Perf(values.get(WAL_THRESHOLD));
  }
}
