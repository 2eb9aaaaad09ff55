package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.ProbeResult;
import dev.verdigris.discovery.model.Status;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reports the worst check of another instance or node, whenever that changes. Confined to the thread
/// of its scheduler.
final class AliasProbe {
  /// Collects changes, and slows down aliases that refer to each other.
  private static final Duration DELAY = Duration.ofMillis(50);

  private final Catalog catalog;
  private final String checkId;
  private final String node;
  private final String serviceId;
  private final Consumer<ProbeResult> onResult;
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private @Nullable ProbeResult last;

  /// @param checkId that of the alias check, which must not count itself
  AliasProbe(Catalog catalog, String checkId, Probe.Alias alias, Consumer<ProbeResult> onResult) {
    this.catalog = catalog;
    this.checkId = checkId;
    this.node = alias.node().isEmpty() ? catalog.localNode().name() : alias.node();
    this.serviceId = alias.serviceId();
    this.onResult = onResult;
  }

  /// @param scheduler runs a task after a delay; called on any thread
  /// @return an action that stops the probe. A result may still arrive afterwards
  Runnable start(BiConsumer<Duration, Runnable> scheduler) {
    Runnable onChange =
        () -> {
          if (!isScheduled.getAndSet(true)) {
            scheduler.accept(DELAY, this::report);
          }
        };
    Catalog.Watch watch = catalog.watch(new Topic.OfNode(node), onChange);
    onChange.run();
    return watch::close;
  }

  private void report() {
    isScheduled.set(false);
    if (catalog.isReady()) {
      ProbeResult result = evaluate();
      if (!result.equals(last)) {
        last = result;
        onResult.accept(result);
      }
    }
  }

  private ProbeResult evaluate() {
    NodeView host = catalog.node(node);
    Instance instance = catalog.instance(node, serviceId);
    if (host == null || (instance == null && !serviceId.isEmpty())) {
      String target = host == null ? "Node " + node : "Service " + serviceId;
      return new ProbeResult(Status.CRITICAL, target + " could not be found", "");
    }
    boolean isLocal = host.name().equals(catalog.localNode().name());
    return (instance == null ? host.checks() : instance.shared().allChecks())
        .stream()
            .filter(
                each -> each.status() != Status.PASSING && !(isLocal && each.id().equals(checkId)))
            .max(Comparator.comparing(Check::status))
            .map(worst ->
                new ProbeResult(
                    worst.status(),
                    "Aliased check \"" + worst.name() + "\" is " + worst.status().label(),
                    ""))
            .orElse(new ProbeResult(Status.PASSING, "All checks passing.", ""));
  }
}
