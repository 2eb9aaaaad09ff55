package dev.verdigris.console;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import java.util.List;

/// `[console]`: the web console.
public final class ConsoleSection implements ComponentType<ConsoleConfig> {
  private static final Key<Boolean> ENABLED =
      Key.of("console.enabled", Types.FLAG)
          .orElse(true)
          .reloadable()
          .describe(
              "Serve the [web console](../operations/console.md) at `/ui` on the addresses of"
                  + " the HTTP API.");

  @Override
  public Class<ConsoleConfig> type() {
    return ConsoleConfig.class;
  }

  @Override
  public Component<ConsoleConfig> create(ComponentContext context, ConsoleConfig config) {
    return new ConsoleComponent(context);
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(ENABLED);
  }

  @Override
  public ConsoleConfig read(Values values) {
    return new ConsoleConfig(values.get(ENABLED));
  }
}
