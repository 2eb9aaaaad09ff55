package dev.verdigris.config;

import dev.verdigris.component.config.Section;
import dev.verdigris.component.config.Setting;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.tomlj.Toml;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;

/// The inputs of a configuration, kept so that it can be read again. Environment variables override
/// the file and its [directory][#directory], and command-line options override all of them.
///
/// @param file the configuration file; null if there is none
/// @param text the TOML to use if there is no file
/// @param defaults default values that the command supplies
public record ConfigSource(
    @Nullable Path file,
    String text,
    List<Option> defaults,
    Map<String, String> environment,
    List<Option> options) {
  /// A value that is set neither in the file nor in the environment.
  ///
  /// @param key the path of the key, spelled as in the manual
  /// @param origin what sets the value, for messages, such as `--db-path`
  public record Option(String key, String value, String origin) {}

  public ConfigSource {
    defaults = List.copyOf(defaults);
    environment = Map.copyOf(environment);
    options = List.copyOf(options);
  }

  public ConfigSource(Path file, Map<String, String> environment, List<Option> options) {
    this(file, "", List.of(), environment, options);
  }

  /// Returns a source without a file. Variables without a prefix are ignored, because they may be
  /// intended for another program; the log level variables still apply.
  public static ConfigSource withoutFile(
      List<Option> defaults, Map<String, String> environment, List<Option> options) {
    return new ConfigSource(null, "", defaults, Environment.prefixed(environment), options);
  }

  /// Returns the directory whose files override the configuration file, or null without a file. It
  /// need not exist.
  public @Nullable Path directory() {
    return file == null ? null : ConfigDirectory.of(file);
  }

  /// Reads the current configuration.
  ///
  /// @throws ConfigException if it is invalid; the message lists every error on its own line
  public Config read() {
    return read(ConfigSchema.DEFAULT);
  }

  /// Does the same as [#read()] for a server with other components than the standard ones.
  public Config read(ConfigSchema schema) {
    return read(schema, Map.of());
  }

  /// Reads the configuration as it would be with `candidate` in the [directory][#directory].
  ///
  /// @param name the name under which it would be installed, in place of a present file of that name
  /// @throws ConfigException also if the candidate has an unknown key, which is otherwise a warning
  public Config readWith(Path candidate, String name) {
    if (!ConfigDirectory.isIncluded(name)) {
      throw new ConfigException(
          "a node would ignore the file "
              + name
              + "; specify its final name with --as, such as 50-fleet.toml, without a directory");
    }
    return read(ConfigSchema.DEFAULT, Map.of(name, candidate));
  }

  private Config read(ConfigSchema schema, Map<String, Path> candidates) {
    if (file == null) {
      return parse(schema, text, "the configuration");
    }
    try {
      return parse(schema, TextFile.readUtf8(file), file.toString(), candidates);
    } catch (TextFileException failure) {
      throw ConfigDirectory.unreadable(
          failure.getMessage() + "; specify another file with --config");
    }
  }

  /// Reads one section of a host that is not set up yet. The other sections may be incomplete, and the
  /// file may be missing.
  ///
  /// @throws ConfigException if that section is invalid
  public <C> C readSection(Section<C> section) {
    var schema = new ConfigSchema(List.of(new PathsSection(), section));
    try {
      boolean isMissing = file != null && Files.notExists(file);
      return (isMissing ? parse(schema, "", String.valueOf(file)) : read(schema))
          .get(section.type());
    } catch (ConfigException invalid) {
      // The warnings would call the keys of all other sections unknown.
      throw new ConfigException(String.valueOf(invalid.getMessage()).split("\nwarning: ", 2)[0]);
    }
  }

  /// Reads the configuration, using `contents` as the text of the file.
  Config parse(ConfigSchema schema, String contents, String fileName) {
    return parse(schema, contents, fileName, Map.of());
  }

  /// @param candidates files to read as if the directory had them, by their names there
  private Config parse(
      ConfigSchema schema, String contents, String fileName, Map<String, Path> candidates) {
    var settings = new Settings(schema, fileName);
    if (!contents.isEmpty()) { // avoids loading the TOML parser for a development node
      settings.addFile(toml(contents, fileName), fileName);
    }
    var warnings = new ArrayList<String>();
    var files = new ArrayList<Path>();
    if (file != null) {
      DefaultPaths.SYSTEM.describeIgnored(file).ifPresent(warnings::add);
      files.addAll(ConfigDirectory.list(ConfigDirectory.of(file), candidates, warnings::add));
    }
    var mistakes = new ArrayList<Setting>();
    for (Path each : files) {
      int unknownBefore = settings.unknown().size();
      try {
        settings.addFile(toml(TextFile.readUtf8(each), each.toString()), each.toString());
      } catch (TextFileException failure) {
        throw ConfigDirectory.unreadable(String.valueOf(failure.getMessage()));
      }
      if (candidates.containsValue(each)) {
        mistakes.addAll(settings.unknown().subList(unknownBefore, settings.unknown().size()));
      }
    }
    defaults.forEach(option -> set(settings, option));
    warnings.addAll(new Environment(settings).add(environment));
    if (file != null) {
      new RelativePaths(settings, file, options).resolve().ifPresent(warnings::add);
    }
    options.forEach(option -> set(settings, option));
    files.addAll(new SecretFiles(settings).read());
    var values = new ParsedValues(settings);
    warnings.forEach(values::warn);
    mistakes.forEach(values::rejectUnknown);
    return new Config(schema, values, this, files);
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
              .map(error ->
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

  /// Returns a hint for the most common syntax errors, or an empty string.
  private static String advice(String problem) {
    if (problem.contains("\\u00a0")) {
      return "; this is a non-breaking space, probably pasted from a document: replace it with a"
          + " normal space";
    }
    if (problem.contains("expected a value")) {
      return "; put strings in straight quotes, as in path = \"/var/lib/state.db\"";
    }
    if (problem.contains("escape sequence")) {
      return "; write \\\\ for a backslash, or put the string in 'single quotes'";
    }
    return problem.contains("previously defined") ? "; remove one of the two" : "";
  }
}
