package dev.verdigris.bridge;

import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.ProblemCode;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the gateways whose node of the global cluster runs but cannot write. Such a gateway cannot
/// update its row either, so it keeps announcing its state past the database. Thread-safe.
final class StalledGateways {
  static final Duration PERIOD = Duration.ofSeconds(1);

  private static final String SPACE = "stalled-gateways";

  /// A gateway counts as stalled for this long after each announcement.
  private static final long EXPIRY_NANOS = PERIOD.multipliedBy(5).toNanos();

  private final NodeContext node;
  private final Map<String, Long> announcedAtNanos = new ConcurrentHashMap<>();
  private Map<String, String> received = Map.of(); // guarded by `this`

  StalledGateways(NodeContext node) {
    this.node = node;
  }

  void follow() {
    node.recordRelay().follow(SPACE, this::onReceived);
  }

  private synchronized void onReceived() {
    Map<String, String> before = received;
    received = node.recordRelay().received(SPACE);
    received.forEach((id, value) -> {
      if (!value.equals(before.get(id))) {
        announcedAtNanos.put(id, System.nanoTime());
      }
    });
  }

  /// Call this once per [#PERIOD].
  void poll() {
    announcedAtNanos.values().removeIf(at -> System.nanoTime() - at > EXPIRY_NANOS);
    if (includesSelf()) {
      // The value only has to differ from the previous one.
      var record = Map.of(node.actor().toString(), Long.toString(System.nanoTime()));
      node.recordRelay().announce(SPACE, record);
    }
  }

  boolean includesSelf() {
    return node.problems().has(ProblemCode.DISK_FAILING)
        || node.problems().has(ProblemCode.WRITER_STALLED);
  }

  boolean includes(String id) {
    return announcedAtNanos.containsKey(id);
  }
}
