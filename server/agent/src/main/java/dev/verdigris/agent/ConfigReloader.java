package dev.verdigris.agent;

import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.config.EffectiveSetting;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaRefused;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Takes up what changes in the configuration while the node runs: when it is told to, and when the
/// files have changed. A configuration that has a mistake changes nothing. Safe for any thread.
final class ConfigReloader implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ConfigReloader.class.getName());

  /// Long enough for somebody who edits the file and types `verdigris reload` to be the one who
  /// is told.
  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(5);

  private static final List<String> OF_SCHEMA = List.of("db.schema_paths", "db.ddl");

  /// @param takesUp tests the path of a key
  private record User(Predicate<String> takesUp, Part part) {}

  /// A part of the node that goes by some keys.
  interface Part {
    /// @throws ReloadFailedException if it goes on as before
    void use(Config next) throws ReloadFailedException;
  }

  /// What became of a configuration.
  ///
  /// @param changed keys that have another value from now on
  /// @param refused why parts of the node go on as before; they are asked again the next time
  /// @param left keys whose new value waits for the next start
  /// @param oddities as `Config.warnings`, without those that were said before
  record Outcome(
      List<String> changed, List<String> refused, List<String> left, List<String> oddities) {
    /// A line for each thing there is to say, besides what was refused.
    List<String> lines() {
      var lines = new ArrayList<String>();
      oddities.forEach(oddity -> lines.add("configuration: " + oddity));
      if (!changed.isEmpty()) {
        lines.add("configuration changed: " + String.join(", ", changed));
      }
      if (!left.isEmpty()) {
        lines.add("changed in the configuration, and needs a restart: " + String.join(", ", left));
      }
      if (lines.isEmpty() && refused.isEmpty()) {
        lines.add("the configuration is in force already");
      }
      return lines;
    }
  }

  private final Config started;
  private final SchemaReconciler schema;
  private final List<User> users = new ArrayList<>();
  private Config current; // guarded by this, as is what follows
  private FileWatcher files;
  private List<String> left = List.of();
  private Set<String> pending = Set.of(); // keys that parts of the node could not go by
  private @Nullable String mistake; // that the last look found
  private @Nullable Thread thread;

  /// @param started what the node was started with
  ConfigReloader(Config started, SchemaReconciler schema) {
    this.started = started;
    this.schema = schema;
    this.current = started;
    this.files = new FileWatcher(started.files()).asIfNew();
    on(
        List.of("db.schema_paths", "db.schema_strict", "db.ddl"),
        next -> schema.use(NodeSettingsMapper.of(next).schema()));
    on(List.of("paths"), _ -> {}); // the paths themselves have changed with it
  }

  /// Has a part of the node take up `keys`, which are those that say so of themselves. Before
  /// [#start].
  ///
  /// @param part is given a configuration in which at least one has changed
  void on(List<String> keys, Part part) {
    on(key -> keys.stream().anyMatch(own -> key.equals(own) || key.startsWith(own + ".")), part);
  }

  /// Does the same as [#on(List, Part)] for the keys whose paths match a predicate.
  void on(Predicate<String> keys, Part part) {
    users.add(new User(keys, part));
  }

  /// Has `latest` taken up, and then looks at the files, if there are any, until this is closed.
  ///
  /// @param latest `started`, or a later one that the node has taken up before it began anew
  void start(Config latest) {
    for (EffectiveSetting key : started.settings()) {
      if (key.isReloadable() && users.stream().noneMatch(user -> user.takesUp().test(key.key()))) {
        throw new IllegalStateException("nobody takes up " + key.key());
      }
    }
    if (latest != started) {
      take(latest);
    }
    if (started.files().isEmpty()) {
      return;
    }
    thread =
        Thread.ofVirtual()
            .name("configuration")
            .start(
                () -> {
                  try {
                    while (true) {
                      Thread.sleep(BETWEEN_LOOKS);
                      look();
                    }
                  } catch (InterruptedException _) {
                    Thread.currentThread().interrupt(); // closed
                  }
                });
  }

  /// What is in force; keys that need a restart have their new values already.
  synchronized Config config() {
    return current;
  }

  /// Every key as the node goes by it; what waits for a restart has the value of the start.
  synchronized List<EffectiveSetting> inForce() {
    Map<String, EffectiveSetting> now =
        current.settings().stream().collect(Collectors.toMap(EffectiveSetting::key, key -> key));
    Stream<EffectiveSetting> kept =
        started.settings().stream()
            .filter(key -> !key.isReloadable())
            .map(
                key -> {
                  EffectiveSetting next = now.get(key.key()); // from where it stands now
                  return next != null && next.value().equals(key.value()) ? next : key;
                });
    return Stream.concat(kept, now.values().stream().filter(EffectiveSetting::isReloadable))
        .sorted(Comparator.comparing(EffectiveSetting::key))
        .toList();
  }

  /// Reads the files again if they have changed, or had a mistake, which may lie in a file that
  /// only they name. Tables change only if their paths have.
  void look() {
    if (haveFilesChanged()) {
      logged(
          () -> {
            Optional<Outcome> outcome = readUnlessKnownForMistake();
            if (outcome.isPresent() && !Collections.disjoint(outcome.get().changed(), OF_SCHEMA)) {
              schema.apply(Permission.ADDITIVE);
            }
          });
    }
  }

  private synchronized Optional<Outcome> readUnlessKnownForMistake() {
    String known = mistake;
    mistake = null;
    try {
      return Optional.of(read());
    } catch (ConfigException problem) {
      files.asIfNew();
      mistake = problem.getMessage();
      if (Objects.equals(mistake, known)) {
        return Optional.empty();
      }
      throw problem;
    }
  }

  private synchronized boolean haveFilesChanged() {
    return files.haveCome();
  }

  /// Reads the configuration and the schema files again; the log says what became of them.
  void all() {
    logged(
        () -> {
          read();
          schema.apply(Permission.ADDITIVE);
        });
  }

  private static void logged(Runnable reading) {
    try {
      reading.run();
    } catch (ConfigException | StoreException problem) {
      LOG.log(
          Level.ERROR,
          "the configuration cannot be used, the former stays in force: {0}",
          problem.getMessage());
    } catch (SchemaRefused _) {
      // The keeper has logged it.
    }
  }

  /// Reads the configuration again and has it taken up.
  ///
  /// @throws ConfigException if it has a mistake; nothing has changed
  synchronized Outcome read() {
    List<Path> names = current.files();
    var known = new FileWatcher(names);
    Config next = current.source().read(current.schema());
    Outcome outcome = take(next);
    files = next.files().equals(names) ? known : new FileWatcher(next.files()).asIfNew();
    return outcome;
  }

  /// Has the parts of the node take up what differs in `next`.
  private synchronized Outcome take(Config next) {
    var changed = new TreeSet<>(differences(current, next, true));
    changed.addAll(pending);
    var refused = new ArrayList<String>();
    var kept = new TreeSet<String>();
    for (User user : users) {
      List<String> keys = changed.stream().filter(user.takesUp()).toList();
      if (!keys.isEmpty()) {
        try {
          user.part().use(next);
        } catch (ReloadFailedException problem) {
          refused.add(String.valueOf(problem.getMessage()));
          kept.addAll(keys);
          LOG.log(Level.ERROR, "{0}", problem.getMessage());
        }
      }
    }
    changed.removeAll(kept);
    pending = kept;
    var oddities = new ArrayList<>(next.warnings());
    oddities.removeAll(current.warnings());
    var outcome =
        new Outcome(List.copyOf(changed), refused, differences(started, next, false), oddities);
    if (!changed.isEmpty() || !oddities.isEmpty() || !outcome.left().equals(left)) {
      LOG.log(
          outcome.left().isEmpty() && oddities.isEmpty() ? Level.INFO : Level.WARNING,
          "{0}",
          String.join("; ", outcome.lines()));
    }
    left = outcome.left();
    current = next;
    return outcome;
  }

  /// The keys that have another value, of those that are taken up while the node runs, or of the
  /// others.
  private static List<String> differences(Config before, Config after, boolean live) {
    Map<String, Optional<Object>> old = values(before, live);
    Map<String, Optional<Object>> now = values(after, live);
    var keys = new TreeSet<>(old.keySet());
    keys.addAll(now.keySet());
    keys.removeIf(
        key ->
            old.getOrDefault(key, Optional.empty())
                .equals(now.getOrDefault(key, Optional.empty())));
    return List.copyOf(keys);
  }

  private static Map<String, Optional<Object>> values(Config config, boolean live) {
    return config.settings().stream()
        .filter(key -> key.isReloadable() == live)
        .collect(Collectors.toMap(EffectiveSetting::key, EffectiveSetting::value));
  }

  @Override
  public void close() {
    if (thread != null) {
      thread.interrupt();
    }
  }
}
