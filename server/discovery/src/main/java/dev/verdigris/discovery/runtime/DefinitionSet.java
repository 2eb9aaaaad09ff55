package dev.verdigris.discovery.runtime;

import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.FileSyntax;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.ServiceDefinition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The result of reading the definition files once. Confined to one thread.
final class DefinitionSet {
  /// The definition files in `discovery.service_paths`.
  ///
  /// @param unreadable those of `files` that cannot be opened. Correcting that need not change a
  ///     file's modification time
  record Listing(List<Path> files, List<Path> unreadable, List<String> errors) {
    /// @param known the files that count as present in a directory that cannot be listed
    static Listing of(List<Path> paths, Set<Path> known) {
      var files = new LinkedHashSet<Path>();
      var errors = new ArrayList<String>();
      for (Path path : paths) {
        if (Files.isRegularFile(path)) {
          files.add(path);
          continue;
        }
        try (Stream<Path> entries = Files.list(path)) {
          files.addAll(entries.filter(Listing::isDefinitionFile).sorted().toList());
        } catch (IOException | UncheckedIOException failure) {
          errors.add(
              path + (Files.notExists(path) ? " does not exist" : " cannot be listed: " + failure));
          known.stream().filter(each -> each.startsWith(path)).forEach(files::add);
        }
      }
      return new Listing(
          List.copyOf(files),
          files.stream().filter(each -> !Files.isReadable(each)).toList(),
          errors);
    }

    private static boolean isDefinitionFile(Path file) {
      String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
      return !name.startsWith(".") && (name.endsWith(".json") || name.endsWith(".hcl"));
    }
  }

  private final Definitions configured;
  private final Map<Path, Definitions> byFile = new LinkedHashMap<>();
  private final List<String> errors = new ArrayList<>();
  private final Set<String> skipped = new TreeSet<>();
  private final Set<String> ignored = new TreeSet<>();

  /// Reads the listed files.
  ///
  /// @param previous the definitions that count for a file that is invalid
  DefinitionSet(Definitions configured, Listing listing, Map<Path, Definitions> previous) {
    this.configured = configured;
    errors.addAll(listing.errors());
    var reserved = new HashSet<>(ids(configured));
    for (Path file : listing.files()) {
      try {
        DefinitionFiles.Parsed parsed =
            DefinitionFiles.parse(file.toString(), DefinitionFiles.text(file), true);
        requireUnreserved(file, parsed.definitions(), reserved);
        skipped.addAll(FileSyntax.agentSettings(parsed.document()));
        ignored.addAll(FileSyntax.ignoredFields(parsed.document()));
        byFile.put(file, parsed.definitions());
      } catch (InvalidDefinitionException invalid) {
        errors.add(String.valueOf(invalid.getMessage()));
        Definitions kept = previous.getOrDefault(file, Definitions.NONE);
        if (Collections.disjoint(reserved, ids(kept))) {
          byFile.put(file, kept);
        }
      }
    }
  }

  private static void requireUnreserved(Path file, Definitions definitions, Set<String> reserved)
      throws InvalidDefinitionException {
    for (String id : ids(definitions)) {
      if (reserved.contains(id)) {
        throw new InvalidDefinitionException(
            "%s: %s is already defined in the configuration; give each its own ID"
                .formatted(file, id));
      }
    }
  }

  /// Keeps the definitions of the files that have disappeared or become empty, unless another file
  /// now has the same IDs. Returns whether there are any.
  boolean keepVanished(Map<Path, Definitions> previous) {
    var defined = new HashSet<>(ids(configured));
    byFile.values().forEach(each -> defined.addAll(ids(each)));
    boolean isAnyKept = false;
    for (Map.Entry<Path, Definitions> each : previous.entrySet()) {
      var rest =
          new Definitions(
              each.getValue().services().stream()
                  .filter(service -> Collections.disjoint(defined, ids(service)))
                  .toList(),
              each.getValue().checks().stream()
                  .filter(check -> !defined.contains(id(check)))
                  .toList());
      if (!rest.equals(Definitions.NONE)
          && byFile.getOrDefault(each.getKey(), Definitions.NONE).equals(Definitions.NONE)) {
        byFile.put(each.getKey(), rest);
        isAnyKept = true;
      }
    }
    return isAnyKept;
  }

  /// Returns all definitions, and adds an error for each check whose service is not defined.
  Definitions merge() {
    var services = new LinkedHashMap<String, ServiceDefinition>();
    Stream.concat(Stream.of(configured), byFile.values().stream())
        .flatMap(each -> each.services().stream())
        .forEach(each -> services.put(each.service().id(), each));
    var checks = new ArrayList<CheckDefinition>();
    byFile.forEach((file, definitions) -> {
      for (CheckDefinition check : definitions.checks()) {
        if (check.serviceId().isEmpty() || services.containsKey(check.serviceId())) {
          checks.add(check);
        } else {
          errors.add(
              "%s: check %s refers to service %s, which no file defines"
                  .formatted(file, check.id(), check.serviceId()));
        }
      }
    });
    return new Definitions(List.copyOf(services.values()), checks);
  }

  Map<Path, Definitions> byFile() {
    return byFile;
  }

  List<String> errors() {
    return errors;
  }

  /// Describes what the files contain without effect.
  List<String> notices() {
    var notices = new ArrayList<String>();
    if (!skipped.isEmpty()) {
      notices.add(
          "skipped the settings of Consul's agent in discovery.service_paths keys=" + skipped);
    }
    if (!ignored.isEmpty()) {
      notices.add("some fields of service definitions have no effect fields=" + ignored);
    }
    var seen = new HashSet<String>();
    byFile.forEach((file, definitions) -> {
      for (String id : ids(definitions)) {
        if (!seen.add(id)) {
          notices.add(
              "a definition replaces an earlier one with the same ID file=%s definition=%s"
                  .formatted(file, id));
        }
      }
    });
    return notices;
  }

  private static List<String> ids(Definitions definitions) {
    var ids = new ArrayList<String>();
    definitions.services().forEach(each -> ids.addAll(ids(each)));
    definitions.checks().forEach(each -> ids.add(id(each)));
    return ids;
  }

  private static List<String> ids(ServiceDefinition definition) {
    return Stream.concat(
            Stream.of("service " + definition.service().id()),
            definition.checks().stream().map(DefinitionSet::id))
        .toList();
  }

  private static String id(CheckDefinition check) {
    return "check " + check.id();
  }
}
