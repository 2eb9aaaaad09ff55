package dev.verdigris.discovery.registry;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.concurrent.Worker;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import dev.verdigris.node.health.ProblemCode;
import dev.verdigris.node.health.ProblemRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// Applies the definitions in the configuration and in `discovery.service_paths`, at startup and
/// whenever the files change. A file that is invalid keeps its previous definitions, and does not
/// affect the others. Thread-safe.
public final class DefinitionFiles implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(DefinitionFiles.class);

  /// A change is applied once the files have been stable for one interval.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final LocalRegistry registry;
  private final ProblemRegistry problems;
  private final Worker worker = new Worker("discovery-files");

  // Confined to the worker.
  private Definitions configured = Definitions.NONE;
  private List<Path> paths = List.of();
  private Listing listing = new Listing(List.of(), List.of());
  private FileWatcher watcher = new FileWatcher(List.of());
  private Map<Path, Definitions> applied = Map.of();
  private List<String> errors = List.of();
  private boolean isPolling;

  private record Listing(List<Path> files, List<String> errors) {}

  public DefinitionFiles(LocalRegistry registry, ProblemRegistry problems) {
    this.registry = registry;
    this.problems = problems;
  }

  /// Reads and applies everything now.
  public void configure(List<ServiceDefinition> services, List<Path> newPaths) {
    worker.run(
        () -> {
          configured = new Definitions(services, List.of());
          paths = newPaths;
          listing = list();
          watcher = new FileWatcher(listing.files());
          apply();
          if (!isPolling && !paths.isEmpty()) {
            isPolling = true;
            worker.repeat(POLL_INTERVAL, this::poll);
          }
        });
  }

  private void poll() {
    Listing current = list();
    if (!current.equals(listing)) {
      listing = current;
      watcher = new FileWatcher(current.files()).markChanged();
      if (current.files().isEmpty()) {
        apply(); // a watcher without files reports nothing
      }
    } else if (watcher.pollForChange()) {
      apply();
    }
  }

  private Listing list() {
    var found = new Listing(new ArrayList<>(), new ArrayList<>());
    for (Path path : paths) {
      if (!Files.isDirectory(path)) {
        found.files().add(path);
        continue;
      }
      try (Stream<Path> entries = Files.list(path)) {
        for (Path each : entries.sorted().toList()) {
          String name = each.getFileName().toString().toLowerCase(Locale.ROOT);
          if (!name.startsWith(".") && (name.endsWith(".json") || name.endsWith(".hcl"))) {
            found.files().add(each);
          }
        }
      } catch (IOException | UncheckedIOException failure) {
        found.errors().add(path + " cannot be listed: " + failure);
        applied.keySet().stream().filter(each -> each.startsWith(path)).forEach(found.files()::add);
      }
    }
    return found;
  }

  /// Reads a definition file. The message of the exception starts with the file's name.
  public static Definitions read(Path file, boolean allowScripts)
      throws InvalidDefinitionException {
    return parse(file.toString(), text(file), allowScripts);
  }

  /// Returns the text of a definition file.
  public static String text(Path file) throws InvalidDefinitionException {
    if (file.toString().toLowerCase(Locale.ROOT).endsWith(".hcl")) {
      throw new InvalidDefinitionException(file + ": HCL is not supported; convert it to JSON");
    }
    try {
      return TextFile.read(file);
    } catch (TextFileException unreadable) {
      throw new InvalidDefinitionException(String.valueOf(unreadable.getMessage()));
    }
  }

  /// Parses the text of a definition file. The message of the exception starts with `name`.
  public static Definitions parse(String name, String text, boolean allowScripts)
      throws InvalidDefinitionException {
    try {
      return Definitions.parseFile(text, allowScripts);
    } catch (InvalidDefinitionException invalid) {
      throw new InvalidDefinitionException(name + ": " + invalid.getMessage());
    }
  }

  private void apply() {
    var found = new ArrayList<>(listing.errors());
    var definedBy = new HashMap<String, String>();
    ids(configured).forEach(id -> definedBy.put(id, "the configuration"));
    var next = new LinkedHashMap<Path, Definitions>();
    for (Path file : new LinkedHashSet<>(listing.files())) {
      try {
        next.put(file, claim(file, read(file, true), definedBy));
      } catch (InvalidDefinitionException invalid) {
        found.add(String.valueOf(invalid.getMessage()));
        Definitions previous = applied.getOrDefault(file, Definitions.NONE);
        if (ids(previous).stream().noneMatch(definedBy::containsKey)) {
          ids(previous).forEach(id -> definedBy.put(id, file.toString()));
          next.put(file, previous);
        }
      }
    }
    var services = new ArrayList<>(configured.services());
    var checks = new ArrayList<CheckDefinition>();
    next.forEach(
        (file, definitions) -> {
          services.addAll(definitions.services());
          for (CheckDefinition check : definitions.checks()) {
            if (check.serviceId().isEmpty()
                || definedBy.containsKey("service " + check.serviceId())) {
              checks.add(check);
            } else {
              found.add(
                  "%s: check %s refers to service %s, which no file defines"
                      .formatted(file, check.id(), check.serviceId()));
            }
          }
        });
    try {
      registry.replaceFiles(new Definitions(services, checks), found.isEmpty());
      applied = next;
    } catch (RegistryException rejected) {
      found.add(String.valueOf(rejected.getMessage()));
      watcher.markChanged();
    }
    report(found);
  }

  private static Definitions claim(
      Path file, Definitions definitions, Map<String, String> definedBy)
      throws InvalidDefinitionException {
    var own = new HashSet<String>();
    for (String id : ids(definitions)) {
      if (definedBy.containsKey(id) || !own.add(id)) {
        throw new InvalidDefinitionException(
            "%s: %s is already defined in %s; give each its own ID"
                .formatted(file, id, definedBy.getOrDefault(id, "this file")));
      }
    }
    own.forEach(id -> definedBy.put(id, file.toString()));
    return definitions;
  }

  private static List<String> ids(Definitions definitions) {
    var ids = new ArrayList<String>();
    for (ServiceDefinition each : definitions.services()) {
      ids.add("service " + each.service().id());
      each.checks().forEach(check -> ids.add("check " + check.id()));
    }
    definitions.checks().forEach(check -> ids.add("check " + check.id()));
    return ids;
  }

  private void report(List<String> found) {
    for (String error : found) {
      if (!errors.contains(error)) {
        LOG.log(Level.ERROR, "cannot apply a service definition reason={0}", error);
      }
    }
    errors = found;
    if (found.isEmpty()) {
      problems.clear(ProblemCode.INVALID_SERVICE_FILE);
    } else {
      problems.raise(
          ProblemCode.INVALID_SERVICE_FILE,
          found.getFirst() + (found.size() > 1 ? " (and " + (found.size() - 1) + " more)" : ""));
    }
  }

  @Override
  public void close() {
    worker.close(() -> {});
  }
}
