package dev.verdigris.agent.limits;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.store.StatementLimits;
import java.time.Duration;
import java.util.List;

/// The `[limits]` configuration section, which limits the time and memory of client statements.
public final class LimitsSection implements ComponentType<LimitsConfig> {
  private static final long DAY_SECONDS = 86_400;
  private static final long MEMORY_MIB_MIN = 16;

  private static final Key<Duration> READ_TIMEOUT =
      timeout("limits.read_timeout_secs")
          .describe("Time limit of a statement on a read connection. 0 means no limit.");
  private static final Key<Duration> WRITE_TIMEOUT =
      timeout("limits.write_timeout_secs")
          .describe(
              "Time limit of a statement or HTTP transaction on the writer. 0 means no limit.");
  private static final Key<Long> SLOW_STATEMENT =
      Key.of("limits.slow_statement_ms", Types.number(0, DAY_SECONDS * 1_000))
          .orElse(StatementLimits.DEFAULT.slowThreshold().toMillis())
          .reloadable()
          .describe("Running time from which a statement is logged. 0 disables the log.");
  private static final Key<Long> MEMORY =
      Key.of("limits.memory_mib", Types.number(MEMORY_MIB_MIN, Integer.MAX_VALUE))
          .reloadable()
          .describeDefault(
              "its share of the [memory limit](../operations/limits.md#memory-limit), or twice"
                  + " the page cache if that is larger")
          .describe("Memory budget of all running statements and templates, at least 16.");

  private static Key<Duration> timeout(String path) {
    return Key.of(path, Types.seconds(0, DAY_SECONDS)).orElse(Duration.ZERO).reloadable();
  }

  @Override
  public Class<LimitsConfig> type() {
    return LimitsConfig.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(READ_TIMEOUT, WRITE_TIMEOUT, SLOW_STATEMENT, MEMORY);
  }

  @Override
  public LimitsConfig read(Values values) {
    return new LimitsConfig(
        values.get(READ_TIMEOUT),
        values.get(WRITE_TIMEOUT),
        Duration.ofMillis(values.get(SLOW_STATEMENT)),
        values.find(MEMORY).orElse(0L));
  }

  @Override
  public Component<LimitsConfig> create(ComponentContext context, LimitsConfig initial) {
    var component = new LimitsComponent(context.node());
    component.reload(context.latestConfig(LimitsConfig.class)); // before any listener starts
    return component;
  }
}
