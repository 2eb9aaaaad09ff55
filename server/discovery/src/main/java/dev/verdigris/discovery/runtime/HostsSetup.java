package dev.verdigris.discovery.runtime;

import dev.verdigris.component.Component;
import dev.verdigris.component.HostState;
import dev.verdigris.discovery.checks.NetworkProbes;
import dev.verdigris.discovery.hosts.Host;
import dev.verdigris.discovery.hosts.HostTable;
import dev.verdigris.discovery.hosts.HostView;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.SqlNames;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/// Sets up the view `verdigris_hosts` on a real node.
public final class HostsSetup {
  private static final System.Logger LOG = Component.logger(HostsSetup.class);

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

  /// Creates the view, and fills it from the membership alone until the result is closed.
  public static HostView followMembership(
      NodeContext node, Path registrationFile, BugReporter bugs) {
    define(node);
    var store = new NodeStore(node, registrationFile);
    var hosts =
        new HostView(
            new NodeEnvironment(node, "", store, new NetworkProbes(List.of()), bugs), null);
    try {
      hosts.start();
      return hosts;
    } catch (RuntimeException failure) {
      hosts.close();
      throw failure;
    }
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
