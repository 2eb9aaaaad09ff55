package dev.verdigris.discovery.runtime;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.FileSyntax;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import dev.verdigris.node.health.ProblemCode;
import dev.verdigris.node.health.ProblemRegistry;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.lifecycle.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
import org.jspecify.annotations.Nullable;

/// Applies the definitions in the configuration and in `discovery.service_paths`, at startup and
/// whenever the files change. A file that is invalid keeps its previous definitions, and does not
/// affect the others. Of two definitions with the same ID, the later one counts. Thread-safe.
public final class DefinitionFiles implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(DefinitionFiles.class);

  /// A change is applied once the files have been stable for one interval.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final RegistryService registry;
  private final ProblemRegistry problems;
  private final Scheduler scheduler;

  // Guarded by this.
  private Definitions configured = Definitions.NONE;
  private List<Path> paths = List.of();
  private Listing listing = new Listing(List.of(), List.of());
  private FileWatcher watcher = new FileWatcher(List.of());
  private Map<Path, Definitions> applied = Map.of();
  private List<String> errors = List.of();
  private List<String> notices = List.of();
  private Scheduler.@Nullable Task polls;
  private boolean isClosed;

  private record Listing(List<Path> files, List<String> errors) {}

  public DefinitionFiles(RegistryService registry, ProblemRegistry problems, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.registry = registry;
    this.problems = problems;
  }

  /// Reads and applies everything now.
  public synchronized void configure(List<ServiceDefinition> services, List<Path> newPaths) {
    configured = new Definitions(services, List.of());
    paths = newPaths;
    reload();
    if (polls == null && !paths.isEmpty()) {
      polls = scheduler.repeat("discovery-files", POLL_INTERVAL, POLL_INTERVAL, this::poll);
    }
  }

  /// Reads and applies the files now, and returns the errors.
  public synchronized List<String> reload() {
    if (isClosed) {
      throw new NodeStoppingException();
    }
    listing = list();
    watcher = new FileWatcher(listing.files());
    apply();
    return List.copyOf(errors);
  }

  private synchronized void poll() {
    if (isClosed) {
      return;
    }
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

  /// Returns the text of a definition file.
  public static String text(Path file) throws InvalidDefinitionException {

    try {
      return TextFile.read(file);
    } catch (TextFileException unreadable) {
      throw new InvalidDefinitionException(String.valueOf(unreadable.getMessage()));
    }
  }

  /// A valid definition file.
  ///
  /// @param document its content as JSON values
  public record Parsed(@Nullable Object document, Definitions definitions) {}

  /// Parses the text of a definition file. The message of the exception starts with `name`.
  public static Parsed parse(String name, String text, boolean allowScripts)
      throws InvalidDefinitionException {
    try {
      Object document = FileSyntax.parse(name, text);
      return new Parsed(document, Definitions.file(document, allowScripts));
    } catch (InvalidDefinitionException invalid) {
      throw new InvalidDefinitionException(name + ": " + invalid.getMessage());
    }
  }

  private void apply() {
    var found = new ArrayList<>(listing.errors());
    var reserved = new HashSet<>(ids(configured));
    var skipped = new TreeSet<String>();
    var next = new LinkedHashMap<Path, Definitions>();
    for (Path file : new LinkedHashSet<>(listing.files())) {
      try {
        Parsed parsed = parse(file.toString(), text(file), true);
        requireUnreserved(file, parsed.definitions(), reserved);
        skipped.addAll(FileSyntax.agentSettings(parsed.document()));
        next.put(file, parsed.definitions());
      } catch (InvalidDefinitionException invalid) {
        found.add(String.valueOf(invalid.getMessage()));
        Definitions previous = applied.getOrDefault(file, Definitions.NONE);
        if (Collections.disjoint(reserved, ids(previous))) {
          next.put(file, previous);
        }
      }
    }
    logNotices(skipped, next);
    var services = new LinkedHashMap<String, ServiceDefinition>();
    Stream.concat(Stream.of(configured), next.values().stream())
        .flatMap(each -> each.services().stream())
        .forEach(each -> services.put(each.service().id(), each));
    var checks = new ArrayList<CheckDefinition>();
    next.forEach(
        (file, definitions) -> {
          for (CheckDefinition check : definitions.checks()) {
            if (check.serviceId().isEmpty() || services.containsKey(check.serviceId())) {
              checks.add(check);
            } else {
              found.add(
                  "%s: check %s refers to service %s, which no file defines"
                      .formatted(file, check.id(), check.serviceId()));
            }
          }
        });
    try {
      registry.replaceFiles(
          new Definitions(List.copyOf(services.values()), checks), found.isEmpty());
      applied = next;
    } catch (RegistryException rejected) {
      found.add(String.valueOf(rejected.getMessage()));
      watcher.markChanged();
    }
    report(found);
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

  /// Logs once what the files contain without effect.
  private void logNotices(Set<String> skipped, Map<Path, Definitions> files) {
    var current = new ArrayList<String>();
    if (!skipped.isEmpty()) {
      current.add(
          "skipped the settings of Consul's agent in discovery.service_paths keys=" + skipped);
    }
    var seen = new HashSet<String>();
    files.forEach(
        (file, definitions) ->
            ids(definitions).stream()
                .filter(id -> !seen.add(id))
                .forEach(
                    id ->
                        current.add(
                            "a definition replaces an earlier one with the same ID file=%s definition=%s"
                                .formatted(file, id))));
    var logged = new HashSet<>(notices);
    current.stream().filter(logged::add).forEach(each -> LOG.log(Level.WARNING, "{0}", each));
    notices = current;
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
  public synchronized void close() {
    isClosed = true;
    if (polls != null) {
      polls.close();
    }
  }
}
