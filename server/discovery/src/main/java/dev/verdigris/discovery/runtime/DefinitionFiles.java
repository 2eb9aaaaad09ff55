package dev.verdigris.discovery.runtime;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.FileSyntax;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.discovery.runtime.DefinitionSet.Listing;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.status.ProblemRegistry;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies the definitions in the configuration and in `discovery.service_paths`, at startup and
/// whenever the files change. A file that is invalid or cannot be read keeps its previous
/// definitions, and does not affect the others. Of two definitions with the same ID, the later one
/// counts. Thread-safe.
public final class DefinitionFiles implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(DefinitionFiles.class);

  /// A change is applied once the files have been stable for one interval.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /// How many more intervals the definitions of a deleted or emptied file are kept. Deployments
  /// delete files before they write the new ones, and a deregistration also ends maintenance.
  private static final int REMOVAL_POLLS = 5;

  private final RegistryService registry;
  private final ProblemRegistry problems;
  private final Scheduler scheduler;

  // Guarded by this.
  private Definitions configured = Definitions.NONE;
  private List<Path> paths = List.of();
  private Listing listing = new Listing(List.of(), List.of(), List.of());
  private int pollsUntilRemoval;
  private FileWatcher watcher = new FileWatcher(List.of());
  private Map<Path, Definitions> applied = Map.of();
  private List<String> errors = List.of();
  private List<String> notices = List.of();
  private Scheduler.@Nullable Task polls;
  private boolean isClosed;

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
    listing = Listing.of(paths, applied.keySet());
    watcher = new FileWatcher(listing.files());
    pollsUntilRemoval = 0;
    apply(new DefinitionSet(configured, listing, applied));
    return List.copyOf(errors);
  }

  private synchronized void poll() {
    if (isClosed) {
      return;
    }
    Listing current = Listing.of(paths, applied.keySet());
    if (!current.equals(listing)) {
      listing = current;
      // A watcher without files would report nothing.
      watcher = new FileWatcher(current.files().isEmpty() ? paths : current.files()).markChanged();
      pollsUntilRemoval = 0;
    } else if (watcher.pollForChange()) {
      var read = new DefinitionSet(configured, listing, applied);
      pollsUntilRemoval = read.keepVanished(applied) ? REMOVAL_POLLS : 0;
      apply(read);
    } else if (pollsUntilRemoval > 0 && --pollsUntilRemoval == 0) {
      apply(new DefinitionSet(configured, listing, applied));
    }
  }

  /// Reads the files as a starting node does, and returns the errors.
  ///
  /// @param notices receives what the files contain without effect
  public static List<String> check(
      List<ServiceDefinition> services, List<Path> paths, Consumer<String> notices) {
    var read =
        new DefinitionSet(
            new Definitions(services, List.of()), Listing.of(paths, Set.of()), Map.of());
    read.merge();
    read.notices().forEach(notices);
    return read.errors();
  }

  /// Returns the valid definitions in some files and directories, and passes on the errors.
  public static Definitions read(List<Path> paths, Consumer<String> errors) {
    var read = new DefinitionSet(Definitions.NONE, Listing.of(paths, Set.of()), Map.of());
    Definitions all = read.merge();
    read.errors().forEach(errors);
    return all;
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

  private void apply(DefinitionSet read) {
    Definitions all = read.merge();
    var found = new ArrayList<>(read.errors());
    var logged = new HashSet<>(notices);
    notices = read.notices();
    notices.stream().filter(logged::add).forEach(each -> LOG.log(Level.WARNING, "{0}", each));
    try {
      registry.replaceFiles(all, found.isEmpty());
      applied = read.byFile();
    } catch (RegistryException rejected) {
      found.add(String.valueOf(rejected.getMessage()));
      if (pollsUntilRemoval == 0) { // otherwise the removal may make room, and is the next attempt
        watcher.markChanged();
      }
    }
    report(found);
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
