package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.at;

import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.FileSyntax;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.runtime.DefinitionFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The configuration files of a Consul agent, which have what its API does not reveal.
///
/// @param instances the IDs of the services that they define
/// @param checks the checks that they define, by ID
/// @param errors why a node would reject some of them
/// @param ignoredFields the fields of definitions that have no effect in a node
/// @param settings everything but the definitions
record AgentFiles(
    List<Path> paths,
    Set<String> instances,
    Map<String, CheckDefinition> checks,
    List<String> errors,
    Set<String> ignoredFields,
    SettingValues settings) {
  static AgentFiles read(List<Path> paths) throws IOException {
    var files =
        new AgentFiles(
            paths,
            new TreeSet<>(),
            new TreeMap<>(),
            new ArrayList<>(),
            new TreeSet<>(),
            new SettingValues());
    for (Path path : paths) {
      for (Path file : list(path)) {
        files.add(file);
      }
    }
    return files;
  }

  private static List<Path> list(Path path) throws IOException {
    if (Files.isRegularFile(path)) {
      return List.of(path);
    } else if (!Files.isDirectory(path)) {
      throw new MigrationException(
          path + " does not exist; specify the Consul agent's configuration with --consul-config");
    }
    try (Stream<Path> entries = Files.list(path)) {
      return entries
          .filter(each -> String.valueOf(each.getFileName()).matches("(?i)[^.].*\\.(json|hcl)"))
          .sorted()
          .toList();
    }
  }

  private void add(Path file) {
    Object document;
    try {
      document = FileSyntax.parse(file.toString(), DefinitionFiles.text(file));
    } catch (InvalidDefinitionException unreadable) {
      throw new MigrationException(
          "cannot read Consul's configuration in " + file + ": " + unreadable.getMessage());
    }

    FileSyntax.agentSettings(document).forEach(key -> settings.add(key, at(document, key)));
    ignoredFields.addAll(FileSyntax.ignoredFields(document));
    try {
      Definitions defined = Definitions.file(document, true);
      for (ServiceDefinition each : defined.services()) {
        instances.add(each.service().id());
        each.checks().forEach(check -> checks.put(check.id(), check));
      }
      defined.checks().forEach(check -> checks.put(check.id(), check));
    } catch (InvalidDefinitionException invalid) {
      errors.add(file + ": " + invalid.getMessage());
    }
  }

  /// Returns the value of the first of these keys that is set, or an empty string.
  String setting(String... keys) {
    return Stream.of(keys)
        .map(settings::last)
        .filter(value -> !value.isEmpty())
        .findFirst()
        .orElse("");
  }

  /// Returns a setting that `consul reload` applies: from the files if they have one of its keys, and
  /// otherwise from a field of what the agent reports.
  String settingOr(@Nullable Object reported, String field, String... keys) {
    String value = setting(keys);
    return value.isEmpty() ? Objects.toString(at(reported, field), "") : value;
  }

  /// Keeps the settings, which include tokens, out of messages.
  @Override
  public String toString() {
    return paths.toString();
  }
}
