package dev.verdigris.discovery.runtime;

import dev.verdigris.component.Component;
import dev.verdigris.component.HostState;
import dev.verdigris.discovery.checks.NetworkProbes;
import dev.verdigris.discovery.healthtracker.HostMonitor;
import dev.verdigris.discovery.hosts.Host;
import dev.verdigris.discovery.hosts.HostTable;
import dev.verdigris.discovery.hosts.HostView;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.SqlNames;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Sets up the view `verdigris_hosts` on a real node.
public final class HostsSetup {
  private static final System.Logger LOG = Component.logger(HostsSetup.class);

  private static final Duration OWN_ROW_WAIT = Duration.ofSeconds(2);

  private HostsSetup() {}

  /// Creates the view unless it exists. A node starts without it if a user's table has the name, or if the disk
  /// is full.
  public static void define(NodeContext node) {
    try {
      node.store().defineBuiltInView(SqlNames.HOSTS_VIEW, HostTable.SELECT);
    } catch (IllegalArgumentException | SqliteException | StoreException failure) {
      LOG.log(
          Level.WARNING,
          "the view verdigris_hosts is missing until the next start reason={0}",
          failure.getMessage());
    }
  }

  /// Creates the view, and judges the hosts until the result is closed.
  public static HostMonitor startMonitor(
      NodeContext node, Duration unsupervisedMax, Path registrationFile, BugReporter bugs) {
    define(node);
    var store = new NodeStore(node, registrationFile);
    var monitor =
        new HostMonitor(
            new NodeEnvironment(node, "", store, new NetworkProbes(List.of()), bugs),
            unsupervisedMax);
    try {
      monitor.start();
      awaitOwnRow(monitor.hosts());
      return monitor;
    } catch (RuntimeException failure) {
      monitor.close();
      throw failure;
    }
  }

  /// Waits until clients can read the current boot ID, which they store with their rows.
  public static void awaitOwnRow(HostView view) {
    view.whenSelfIsStored()
        .completeOnTimeout(null, OWN_ROW_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /// Returns the hosts for the server's commands, or none while they are those of the previous run.
  public static List<HostState> states(HostView view) {
    return view.isReady()
        ? view.all().values().stream().map(HostsSetup::stateOf).toList()
        : List.of();
  }

  private static HostState stateOf(Host host) {
    return new HostState(
        host.name(),
        host.actor(),
        host.address(),
        host.state().label(),
        Instant.ofEpochMilli(host.changedAtMillis()),
        host.isSelf());
  }
}
