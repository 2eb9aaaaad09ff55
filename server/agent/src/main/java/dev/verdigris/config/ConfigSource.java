package dev.verdigris.config;

import dev.verdigris.component.config.Setting;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.tomlj.Toml;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;

/// Where a configuration comes from, so that it can be read again: a file, over it the environment,
/// and over both the options of the command.
///
/// @param file null if there is none
/// @param text what stands in the place of the file if there is none
/// @param defaults what holds unless any of the others says something else
public record ConfigSource(
    @Nullable Path file,
    String text,
    List<Option> defaults,
    Map<String, String> environment,
    List<Option> options) {
  /// A value that is set by something else than the file or the environment.
  ///
  /// @param key as the documents write it
  /// @param origin what sets it, for messages, such as `--db-path`
  public record Option(String key, String value, String origin) {}

  public ConfigSource {
    defaults = List.copyOf(defaults);
    environment = Map.copyOf(environment);
    options = List.copyOf(options);
  }

  public ConfigSource(Path file, Map<String, String> environment, List<Option> options) {
    this(file, "", List.of(), environment, options);
  }

  /// Without a file, and with those of the variables only that no other program can have meant.
  public static ConfigSource withoutFile(
      List<Option> defaults, Map<String, String> environment, List<Option> options) {
    return new ConfigSource(null, "", defaults, Environment.prefixed(environment), options);
  }

  /// Reads it as it is now.
  ///
  /// @throws ConfigException if it does not make a configuration; the message names all that is
  ///     wrong, a line each
  public Config read() {
    return read(ConfigSchema.DEFAULT);
  }

  /// Does the same as [#read()] for a server with other components than the standard ones.
  public Config read(ConfigSchema schema) {
    if (file == null) {
      return parse(schema, text, "the configuration");
    }
    try {
      return parse(schema, TextFile.readUtf8(file), file.toString());
    } catch (TextFileException failure) {
      throw new ConfigException(
          "cannot read the configuration: "
              + failure.getMessage()
              + "; give another with --config");
    }
  }

  /// With `contents` in the place of what is in the file.
  Config parse(ConfigSchema schema, String contents, String fileName) {
    var settings = new Settings(schema, fileName);
    if (!contents.isEmpty()) { // a node for development need not wait for the parser
      settings.addFile(toml(contents, fileName));
    }
    defaults.forEach(option -> set(settings, option));
    List<String> warnings = new Environment(settings).add(environment);
    if (file != null) {
      new RelativePaths(settings, file, options).settle().ifPresent(warnings::add);
    }
    options.forEach(option -> set(settings, option));
    List<Path> secrets = new SecretFiles(settings).read();
    var values = new ParsedValues(settings);
    warnings.forEach(values::warn);
    return new Config(schema, values, this, secrets);
  }

  private static void set(Settings settings, Option option) {
    settings.override(
        new Setting(option.value(), option.key(), option.origin(), 0),
        List.of(option.key().split("\\.")));
  }

  private static TomlTable toml(String contents, String fileName) {
    TomlParseResult toml = Toml.parse(contents);
    if (toml.hasErrors()) {
      throw new ConfigException(
          toml.errors().stream()
              .map(
                  error ->
                      fileName
                          + " line "
                          + error.position().line()
                          + " column "
                          + error.position().column()
                          + ": "
                          + error.getMessage()
                          + advice(String.valueOf(error.getMessage())))
              .collect(Collectors.joining("\n")));
    }
    return toml;
  }

  /// What to write instead of what people write most often.
  private static String advice(String problem) {
    if (problem.contains("\\u00a0")) {
      return "; it is a space copied from a page or document: type it anew";
    }
    if (problem.contains("expected a value")) {
      return "; write text in straight quotes, as in path = \"/var/lib/state.db\"";
    }
    if (problem.contains("escape sequence")) {
      return "; write \\\\ for a backslash, or put the text in 'single quotes'";
    }
    return problem.contains("previously defined") ? "; remove one of the two" : "";
  }
}
