package dev.verdigris.agent;

import dev.verdigris.config.Config;
import dev.verdigris.stability.StabilityConfig;
import dev.verdigris.store.ReaperConfig;
import java.time.Duration;
import java.util.TreeMap;

/// What `[reaper]` means to the parts of the node.
final class ReaperConfigMapper {
  private ReaperConfigMapper() {}

  /// A member is waited for as long as any table remembers deletions.
  static StabilityConfig ofCluster(Config.Reaper config) {
    Duration slack = StabilityConfig.DEFAULT.slack();
    return config
        .longest()
        .map(
            longest ->
                new StabilityConfig(true, longest.compareTo(slack) < 0 ? slack : longest, slack))
        .orElse(StabilityConfig.DEFAULT);
  }

  static ReaperConfig ofStore(Config.Reaper config) {
    var tables = new TreeMap<String, ReaperConfig.Retention>();
    config
        .tables()
        .forEach(
            (name, table) ->
                tables.put(
                    name, new ReaperConfig.Retention(table.retention(), table.matchFilter())));
    return new ReaperConfig(config.checkInterval(), config.rowLimit(), tables, config.retention());
  }
}
