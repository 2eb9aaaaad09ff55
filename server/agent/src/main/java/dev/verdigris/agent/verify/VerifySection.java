package dev.verdigris.agent.verify;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.node.settings.VerifySettings;
import java.time.Duration;
import java.util.List;

/// The `[verify]` configuration section, which controls the background comparison with peers.
public final class VerifySection implements ComponentType<VerifySettings> {
  private static final long YEAR_SECONDS = 31_536_000;

  private static final Key<Boolean> ENABLED =
      Key.of("verify.enabled", Types.FLAG)
          .orElse(VerifySettings.DEFAULT.enabled())
          .reloadable()
          .describe(
              "Whether this node starts comparisons. It always responds to peers and to"
                  + " `cluster verify`.");
  private static final Key<Boolean> REPAIR =
      Key.of("verify.repair", Types.FLAG)
          .orElse(VerifySettings.DEFAULT.repair())
          .reloadable()
          .describe(
              "Whether this node repairs its wrong rows automatically. Otherwise it reports"
                  + " them as `divergence`.");
  private static final Key<Duration> INTERVAL =
      Key.of("verify.interval_secs", Types.seconds(1, YEAR_SECONDS))
          .orElse(VerifySettings.DEFAULT.interval())
          .reloadable()
          .describe("Pause between two passes over all tables, at least 1.");
  private static final Key<Long> CPU_PERCENT =
      Key.of("verify.cpu_percent", Types.number(1, 100))
          .orElse((long) VerifySettings.DEFAULT.cpuPercent())
          .reloadable()
          .describe("Share of one core, 1 to 100. Half of it is left for responding to peers.");

  @Override
  public Class<VerifySettings> type() {
    return VerifySettings.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(ENABLED, REPAIR, INTERVAL, CPU_PERCENT);
  }

  @Override
  public VerifySettings read(Values values) {
    return new VerifySettings(
        values.get(ENABLED),
        values.get(REPAIR),
        values.get(INTERVAL),
        values.get(CPU_PERCENT).intValue());
  }

  @Override
  public Component<VerifySettings> create(ComponentContext context, VerifySettings initial) {
    // After a restart as a new actor, a disabled repair must not be enabled even briefly.
    context.node().verifier().reconfigure(context.latestConfig(VerifySettings.class));
    return new VerifyComponent(context);
  }
}
