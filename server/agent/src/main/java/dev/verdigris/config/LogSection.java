package dev.verdigris.config;

import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Section;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.logs.LogFilter;
import java.util.List;

/// `[log]`: the log filter and the output format.
final class LogSection implements Section<Config.Log> {
  private enum Format {
    PLAINTEXT,
    JSON
  }

  private static final Key<Format> FORMAT =
      Key.of("log.format", Types.choice(Format.class))
          .orElse(Format.PLAINTEXT)
          .reloadable()
          .describe("`plaintext`, or `json` for one object per line.");

  /// Has no default, so that only a terminal gets colors. Corrosion also writes colors to files
  /// whenever a `[log]` section exists.
  private static final Key<Boolean> COLORS =
      Key.of("log.colors", Types.FLAG)
          .reloadable()
          .describeDefault("on for a terminal, unless `NO_COLOR` is set")
          .describe("Color the level in plain text.");

  private static final Key<String> LEVEL =
      Key.of("log.level", Types.TEXT)
          .orElse(LogFilter.DEFAULT.text())
          .reloadable()
          .describe("A log filter.");

  @Override
  public Class<Config.Log> type() {
    return Config.Log.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(FORMAT, COLORS, LEVEL);
  }

  @Override
  public void check(Values values) {
    for (String directive : LogFilter.parse(values.get(LEVEL)).invalid()) {
      values.warn(
          "log.level ("
              + values.origin(LEVEL)
              + ") has an invalid directive, which is ignored: "
              + directive);
    }
  }

  @Override
  public Config.Log read(Values values) {
    return new Config.Log(
        values.get(FORMAT) == Format.JSON,
        values.find(COLORS).orElse(null),
        LogFilter.parse(values.get(LEVEL)));
  }
}
