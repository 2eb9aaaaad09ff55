package dev.verdigris.discovery.runtime;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.checks.ProbeRunner;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.ExternalDefinition;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.loader.MembershipView;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.ProbeResult;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.discovery.registry.RegistrySettings;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.text.Secrets;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the checks of external nodes, if this node's metadata says so. The live nodes with that
/// metadata divide the external nodes among them by rendezvous hashing.
///
/// The registry's thread calls [#poll], and [#close] follows its end. All other work runs on a thread of its own,
/// because it waits for the database.
final class ExternalChecks implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(ExternalChecks.class);

  /// The key of the node metadata that makes a node run external checks if it is `true`.
  private static final String META_KEY = "run_external_checks";

  private record Key(String node, String id, String definition) {}

  private record Running(CheckDefinition definition, Runnable stop) {}

  /// What a node needs only once it runs such checks.
  private record Threads(Worker worker, ProbeRunner probes) {}

  private final Catalog catalog;
  private final RegistryService rows;
  private final List<X509Certificate> authorities;
  private final BugReporter bugs;
  private final RegistrySettings settings;

  /// The last result of each check that has not been handled yet.
  private final Map<Key, ProbeResult> results = new ConcurrentHashMap<>();

  private @Nullable Threads threads;
  private Runnable requestUpdate = () -> {};

  // Confined to the worker.
  private final Map<Key, Running> running = new HashMap<>();
  private final Map<Key, ProbeResult> invalid = new HashMap<>();

  /// When this node first saw each check fail, in nanoseconds. The time in the row is not enough to
  /// remove an instance, because this node may have missed a recovery.
  private final Map<Key, Long> failingSince = new HashMap<>();

  private Map<Key, Check> assigned = Map.of();
  private long index;

  ExternalChecks(
      Catalog catalog,
      RegistryService rows,
      List<X509Certificate> authorities,
      RegistrySettings settings,
      BugReporter bugs) {
    this.authorities = authorities;
    this.bugs = bugs;
    this.catalog = catalog;
    this.rows = rows;
    this.settings = settings;
  }

  /// Follows the catalog and stores the results, in the background.
  void poll() {
    if (threads == null && isRunner(catalog.localNode())) {
      var started =
          new Threads(new Worker("discovery-external", bugs), new ProbeRunner(authorities));
      threads = started;
      requestUpdate = started.worker().coalescing(() -> update(started.probes()));
    }
    requestUpdate.run();
  }

  private static boolean isRunner(Node node) {
    return "true".equals(node.meta().get(META_KEY));
  }

  private void update(ProbeRunner probes) {
    long current = catalog.index(Topic.Listing.ALL);
    if (catalog.isReady() && current != index) {
      index = current;
      assigned = assignedChecks();
      startAndStop(probes);
    }
    if (mayBePartitioned()) {
      failingSince.clear();
    }
    results.putAll(invalid);
    for (Key key : List.copyOf(results.keySet())) {
      ProbeResult result = results.remove(key);
      Running probe = running.get(key);
      Check check = assigned.get(key);
      try {
        if (result != null && check != null) {
          Duration deregisterAfter =
              probe == null ? Duration.ZERO : probe.definition().deregisterAfter();
          store(key, check, deregisterAfter, result);
        }
      } catch (RegistryException rejection) {
        // The next result differs from the catalog again, and repeats the write.
        LOG.log(
            Level.WARNING,
            "cannot store the result of an external check reason={0}",
            rejection.getMessage());
        return;
      }
    }
  }

  /// Such a node takes over all checks, and its own network may be why they fail. No owner would
  /// register a removed external instance again.
  private boolean mayBePartitioned() {
    MembershipView members = rows.membership();
    return members.isIsolated() || (members.active().isEmpty() && !members.downSince().isEmpty());
  }

  /// Returns this node's share of the checks.
  private Map<Key, Check> assignedChecks() {
    List<NodeView> nodes = catalog.nodes();
    List<String> runners =
        nodes.stream()
            .filter(each -> each.liveness() == NodeLiveness.ALIVE && isRunner(each.node()))
            .map(NodeView::name)
            .toList();
    var checks = new HashMap<Key, Check>();
    for (NodeView host : nodes) {
      if (host.liveness() == NodeLiveness.EXTERNAL && isAssigned(host.name(), runners)) {
        Stream.concat(
                host.checks().stream(),
                catalog.instancesOn(host.name()).stream().flatMap(each -> each.checks().stream()))
            .filter(each -> !each.definition().isEmpty())
            .forEach(each -> checks.put(new Key(host.name(), each.id(), each.definition()), each));
      }
    }
    return checks;
  }

  /// The metadata in the catalog is not enough, because any writer could have forged it.
  private boolean isAssigned(String host, List<String> runners) {
    return isRunner(catalog.localNode())
        && runners.stream()
            .max(Comparator.comparing(runner -> Node.idOf(runner + "/" + host)))
            .filter(catalog.localNode().name()::equals)
            .isPresent();
  }

  private void startAndStop(ProbeRunner probes) {
    for (Key key : List.copyOf(running.keySet())) {
      if (!assigned.containsKey(key)) {
        Objects.requireNonNull(running.remove(key)).stop().run();
      }
    }
    failingSince.keySet().retainAll(assigned.keySet());
    invalid.clear();
    assigned.forEach((key, check) -> {
      if (!running.containsKey(key)) {
        start(key, check, probes);
      }
    });
  }

  private void start(Key key, Check check, ProbeRunner probes) {
    try {
      CheckDefinition definition = ExternalDefinition.toRunnable(check);
      if (definition != null && definition.probe() instanceof Probe.Periodic probe) {
        running.put(
            key, new Running(definition, probes.start(probe, result -> results.put(key, result))));
      }
    } catch (InvalidDefinitionException problem) {
      invalid.put(
          key,
          new ProbeResult(Status.CRITICAL, "cannot run the check: " + problem.getMessage(), ""));
    }
  }

  private void store(Key key, Check check, Duration deregisterAfter, ProbeResult result)
      throws RegistryException {
    if (result.status() != Status.CRITICAL) {
      failingSince.remove(key);
    }
    long now = System.nanoTime();
    Long since = result.status() == Status.CRITICAL ? failingSince.putIfAbsent(key, now) : null;
    if (result.status() != check.status() || check.output().isEmpty()) {
      // Any writer can define the target, so its reply is not disclosed.
      rows.updateExternalCheck(
          key.node(), check, result.status(), Secrets.redactUrls(result.summary()));
    } else if (since != null && !deregisterAfter.isZero() && !check.serviceId().isEmpty()) {
      Duration limit = Collections.max(List.of(deregisterAfter, settings.deregisterAfterMin()));
      if (Duration.ofNanos(now - since).compareTo(limit) >= 0
          && System.currentTimeMillis() - check.changedAtMillis() >= limit.toMillis()) {
        rows.deregister(key.node(), check.serviceId());
      }
    }
  }

  @Override
  public void close() {
    if (threads != null) {
      threads.worker().close(threads.probes()::close);
    }
  }
}
