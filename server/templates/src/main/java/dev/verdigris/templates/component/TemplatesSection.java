package dev.verdigris.templates.component;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Type;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.config.TemplatesConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/// The `[[templates]]` configuration section, which lists the files that the node renders.
public final class TemplatesSection implements ComponentType<TemplatesConfig> {
  private static final String TABLE = "templates";
  private static final long DELAY_MILLIS_MAX = 3_600_000;

  private static final Key<Path> SOURCE =
      key("source", Types.PATH).required().describe("The template.");
  private static final Key<Path> TARGET =
      key("target", Types.PATH)
          .required()
          .describe("The output file. Its directory is created if necessary.");
  private static final Key<List<String>> COMMAND =
      key("command", Types.listOf(Types.TEXT))
          .orElse(List.of())
          .describe("Program and arguments to run, without a shell, after the file changes.");
  private static final Key<List<String>> CHECK =
      key("check", Types.listOf(Types.TEXT))
          .orElse(List.of())
          .describe(
              "Program and arguments that must [accept a new"
                  + " file](../guides/templates.md#check-a-file-before-it-is-used).");
  private static final Key<Long> COMMAND_INTERVAL =
      key("command_interval_ms", Types.number(0, DELAY_MILLIS_MAX))
          .orElse(TemplatesConfig.COMMAND_INTERVAL.toMillis())
          .describe(
              "Minimum time from the end of the command to its next run. It does not delay the"
                  + " file.");
  private static final Key<Duration> COMMAND_TIMEOUT =
      key("command_timeout_secs", Types.seconds(1, 86_400))
          .orElse(TemplatesConfig.COMMAND_TIMEOUT)
          .describe("Timeout for the check and for the command, at least 1.");
  private static final Key<Long> DELAY_LEAST =
      key("delay_least_ms", Types.number(0, DELAY_MILLIS_MAX))
          .orElse(TemplatesConfig.DELAY_LEAST.toMillis())
          .describe("Quiet period before rendering.");
  private static final Key<Long> DELAY_MOST =
      key("delay_most_ms", Types.number(0, DELAY_MILLIS_MAX))
          .orElse(TemplatesConfig.DELAY_MOST.toMillis())
          .describe("Longest delay under continuous changes; at least `delay_least_ms`.");

  private static <T> Key<T> key(String name, Type<T> type) {
    return Key.of(TABLE + ".*." + name, type).reloadable();
  }

  @Override
  public Class<TemplatesConfig> type() {
    return TemplatesConfig.class;
  }

  @Override
  public Component<TemplatesConfig> create(ComponentContext context, TemplatesConfig config) {
    return new TemplatesComponent(context, context.latestConfig(TemplatesConfig.class));
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(
        SOURCE, TARGET, CHECK, COMMAND, COMMAND_INTERVAL, COMMAND_TIMEOUT, DELAY_LEAST, DELAY_MOST);
  }

  @Override
  public void check(Values values) {
    var targets = new HashSet<Path>();
    for (String name : values.names(TABLE)) {
      values
          .find(TARGET, name)
          .map(target -> target.toAbsolutePath().normalize())
          .filter(target -> !targets.add(target))
          .ifPresent(target ->
              values.reject(TARGET, name, "two entries of " + TABLE + " would write " + target));
      Optional<Path> source =
          values.find(SOURCE, name).map(each -> each.toAbsolutePath().normalize());
      if (source.isPresent()
          && source.equals(
              values.find(TARGET, name).map(each -> each.toAbsolutePath().normalize()))) {
        values.reject(TARGET, name, "the output would overwrite the template " + source.get());
      }
      if (values.get(DELAY_MOST, name) < values.get(DELAY_LEAST, name)) {
        values.reject(DELAY_MOST, name, "delay_most_ms is less than delay_least_ms");
      }
    }
  }

  @Override
  public TemplatesConfig read(Values values) {
    return new TemplatesConfig(
        values.names(TABLE).stream()
            .map(name ->
                new TemplatesConfig.Entry(
                    values.get(SOURCE, name),
                    values.get(TARGET, name),
                    values.get(COMMAND, name),
                    values.get(COMMAND_TIMEOUT, name),
                    Duration.ofMillis(values.get(DELAY_LEAST, name)),
                    Duration.ofMillis(values.get(DELAY_MOST, name)),
                    values.get(CHECK, name),
                    Duration.ofMillis(values.get(COMMAND_INTERVAL, name))))
            .toList());
  }
}
