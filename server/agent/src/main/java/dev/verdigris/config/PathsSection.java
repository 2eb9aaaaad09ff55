package dev.verdigris.config;

import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Section;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.config.PathsConfig.RelativeTo;
import java.util.List;

/// `[paths]`: the base directory for the relative paths of all sections. [RelativePaths] applies
/// it.
final class PathsSection implements Section<PathsConfig> {
  static final Key<RelativeTo> RELATIVE_TO =
      Key.of("paths.relative_to", Types.choice(RelativeTo.class))
          .orElse(RelativeTo.WORKING_FOLDER)
          .reloadable()
          .describe(
              "Base of relative paths in the file and in variables: the working directory"
                  + " (`working-folder`) or the file's directory (`file`). Setting either silences"
                  + " the warning.");

  @Override
  public Class<PathsConfig> type() {
    return PathsConfig.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(RELATIVE_TO);
  }

  @Override
  public PathsConfig read(Values values) {
    return new PathsConfig(values.get(RELATIVE_TO));
  }
}
