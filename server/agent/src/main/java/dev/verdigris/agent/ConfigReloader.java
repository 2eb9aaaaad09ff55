package dev.verdigris.agent;

import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.config.EffectiveSetting;
import dev.verdigris.node.files.FileWatcher;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaException;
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

/// Applies configuration changes while the node runs, on request and when the files change. An
/// invalid configuration changes nothing. Thread-safe.
final class ConfigReloader implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ConfigReloader.class.getName());

  /// Long enough that an operator who edits the file and runs `verdigris reload` usually triggers
  /// the reload, and so sees its result.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  private static final List<String> SCHEMA_KEYS = List.of("db.schema_paths", "db.ddl");

  /// @param matchesKey tests whether the listener handles the key with a given path
  private record Binding(Predicate<String> matchesKey, Listener listener) {}

  /// Applies the values of some reloadable keys to a part of the node.
  interface Listener {
    /// @throws ReloadFailedException if the previous values remain in effect
    void apply(Config next) throws ReloadFailedException;
  }

  /// The result of a reload.
  ///
  /// @param changed the keys whose new values are now in effect
  /// @param failures the errors of the listeners that kept their previous values; they are retried
  ///     at the next reload
  /// @param needRestart the keys whose new values take effect only after a restart
  /// @param warnings the entries of `Config.warnings` that the previous configuration did not have
  record Outcome(
      List<String> changed,
      List<String> failures,
      List<String> needRestart,
      List<String> warnings) {
    /// Returns the result as lines for the operator, excluding the failures.
    List<String> lines() {
      var lines = new ArrayList<String>();
      warnings.forEach(warning -> lines.add("configuration: " + warning));
      if (!changed.isEmpty()) {
        lines.add("configuration changed: " + String.join(", ", changed));
      }
      if (!needRestart.isEmpty()) {
        lines.add("restart required to apply: " + String.join(", ", needRestart));
      }
      if (lines.isEmpty() && failures.isEmpty()) {
        lines.add("the configuration is unchanged");
      }
      return lines;
    }
  }

  private final Config initial;
  private final SchemaReconciler schema;
  private final List<Binding> bindings = new ArrayList<>();
  private volatile Config current; // written under the lock of this
  private FileWatcher files; // guarded by this, as are the fields below
  private List<String> needRestart = List.of();
  private Set<String> pendingRetry = Set.of(); // keys that a listener failed to apply
  private @Nullable String lastError; // the configuration error that the last poll found
  private Scheduler.@Nullable Task polls;

  /// @param initial the configuration that the process started with
  ConfigReloader(Config initial, SchemaReconciler schema) {
    this.initial = initial;
    this.schema = schema;
    this.current = initial;
    this.files = new FileWatcher(watched(initial)).markChanged();
    on(
        List.of("db.schema_paths", "db.schema_strict", "db.ddl"),
        next -> schema.reconfigure(NodeSettingsMapper.of(next).schema()));
    on(List.of("paths"), _ -> {}); // a change shows up as changes of the resolved paths
  }

  /// Registers a listener for `keys` and the keys below them, which must be declared reloadable.
  /// Call this before [#start].
  ///
  /// @param listener receives a configuration in which at least one of the keys has changed
  void on(List<String> keys, Listener listener) {
    on(
        key -> keys.stream().anyMatch(prefix -> key.equals(prefix) || key.startsWith(prefix + ".")),
        listener);
  }

  /// Does the same as [#on(List, Listener)] for the keys whose paths match a predicate.
  void on(Predicate<String> keys, Listener listener) {
    bindings.add(new Binding(keys, listener));
  }

  /// Applies `latest`, and then polls the configuration files, if there are any, until this
  /// reloader is closed.
  ///
  /// @param latest the initial configuration, or a later one that the node applied before it
  ///     restarted as a new actor
  void start(Config latest, Scheduler scheduler) {
    for (EffectiveSetting key : initial.settings()) {
      if (key.isReloadable()
          && bindings.stream().noneMatch(binding -> binding.matchesKey().test(key.key()))) {
        throw new IllegalStateException(
            "no listener is registered for reloadable key " + key.key());
      }
    }
    if (latest != initial) {
      applyChanges(latest);
    }
    if (!initial.files().isEmpty()) {
      polls = scheduler.repeat("configuration", POLL_INTERVAL, POLL_INTERVAL, this::poll);
    }
  }

  /// Returns the most recently loaded configuration. Keys that require a restart already have their
  /// new values in it. Does not block, because a reload may be waiting for the caller's thread.
  Config config() {
    return current;
  }

  /// Returns the effective value of every key. Keys that require a restart have the values they had
  /// at startup.
  synchronized List<EffectiveSetting> effectiveSettings() {
    Map<String, EffectiveSetting> now =
        current.settings().stream().collect(Collectors.toMap(EffectiveSetting::key, key -> key));
    Stream<EffectiveSetting> fixed =
        initial.settings().stream()
            .filter(key -> !key.isReloadable())
            .map(key -> {
              // has the current origin, such as the line number
              EffectiveSetting next = now.get(key.key());
              return next != null && next.value().equals(key.value()) ? next : key;
            });
    return Stream.concat(fixed, now.values().stream().filter(EffectiveSetting::isReloadable))
        .sorted(Comparator.comparing(EffectiveSetting::key))
        .toList();
  }

  /// Reloads the configuration if its files have changed, or if the last attempt failed: the error
  /// may be in a file that only the rejected configuration refers to. The schema is applied only if
  /// `db.schema_paths` or `db.ddl` has changed.
  void poll() {
    if (haveFilesChanged()) {
      runAndLogErrors(() -> {
        Optional<Outcome> outcome = reloadUnlessErrorIsUnchanged();
        if (outcome.isPresent() && !Collections.disjoint(outcome.get().changed(), SCHEMA_KEYS)) {
          schema.apply(Permission.ADDITIVE);
        }
      });
    }
  }

  private synchronized Optional<Outcome> reloadUnlessErrorIsUnchanged() {
    String previousError = lastError;
    lastError = null;
    try {
      return Optional.of(reload());
    } catch (ConfigException problem) {
      files.markChanged();
      lastError = problem.getMessage();
      if (Objects.equals(lastError, previousError)) {
        return Optional.empty();
      }
      throw problem;
    }
  }

  private synchronized boolean haveFilesChanged() {
    return files.pollForChange();
  }

  /// Reloads the configuration and the schema files, and logs the result.
  void reloadAll() {
    runAndLogErrors(() -> {
      reload();
      schema.apply(Permission.ADDITIVE);
    });
  }

  private static void runAndLogErrors(Runnable action) {
    try {
      action.run();
    } catch (ConfigException | StoreException problem) {
      LOG.log(
          Level.ERROR,
          "configuration reload failed, the previous configuration remains in effect: {0}",
          problem.getMessage());
    } catch (SchemaException _) {
      // SchemaReconciler has already logged the error.
    }
  }

  /// Reads the configuration again and applies it.
  ///
  /// @throws ConfigException if it is invalid, in which case nothing has changed
  synchronized Outcome reload() {
    List<Path> names = watched(current);
    var watcher = new FileWatcher(names);
    Config next = current.source().read(current.schema());
    Outcome outcome = applyChanges(next);
    files = watched(next).equals(names) ? watcher : new FileWatcher(watched(next)).markChanged();
    return outcome;
  }

  /// Includes the configuration directory, which changes when a file is added to it.
  private static List<Path> watched(Config config) {
    return Stream.concat(config.files().stream(), Stream.ofNullable(config.source().directory()))
        .toList();
  }

  /// Notifies the listeners of the keys that differ in `next`.
  private synchronized Outcome applyChanges(Config next) {
    var changed = new TreeSet<>(differences(current, next, true));
    changed.addAll(pendingRetry);
    var failures = new ArrayList<String>();
    var failedKeys = new TreeSet<String>();
    for (Binding binding : bindings) {
      List<String> keys = changed.stream().filter(binding.matchesKey()).toList();
      if (!keys.isEmpty()) {
        try {
          binding.listener().apply(next);
        } catch (ReloadFailedException problem) {
          failures.add(String.valueOf(problem.getMessage()));
          failedKeys.addAll(keys);
          LOG.log(Level.ERROR, "{0}", problem.getMessage());
        }
      }
    }
    changed.removeAll(failedKeys);
    pendingRetry = failedKeys;
    var warnings = new ArrayList<>(next.warnings());
    warnings.removeAll(current.warnings());
    var outcome =
        new Outcome(List.copyOf(changed), failures, differences(initial, next, false), warnings);
    if (!changed.isEmpty() || !warnings.isEmpty() || !outcome.needRestart().equals(needRestart)) {
      LOG.log(
          outcome.needRestart().isEmpty() && warnings.isEmpty() ? Level.INFO : Level.WARNING,
          "{0}",
          String.join("; ", outcome.lines()));
    }
    needRestart = outcome.needRestart();
    current = next;
    return outcome;
  }

  /// Returns the keys whose values differ: either among the reloadable keys or among the others.
  private static List<String> differences(Config before, Config after, boolean reloadable) {
    Map<String, Optional<Object>> old = values(before, reloadable);
    Map<String, Optional<Object>> now = values(after, reloadable);
    var keys = new TreeSet<>(old.keySet());
    keys.addAll(now.keySet());
    keys.removeIf(key ->
        old.getOrDefault(key, Optional.empty()).equals(now.getOrDefault(key, Optional.empty())));
    return List.copyOf(keys);
  }

  private static Map<String, Optional<Object>> values(Config config, boolean reloadable) {
    return config.settings().stream()
        .filter(key -> key.isReloadable() == reloadable)
        .collect(Collectors.toMap(EffectiveSetting::key, EffectiveSetting::value));
  }

  @Override
  public void close() {
    if (polls != null) {
      polls.close();
    }
  }
}
