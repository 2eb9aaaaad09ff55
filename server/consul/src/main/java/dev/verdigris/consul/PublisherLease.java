package dev.verdigris.consul;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.list;

import dev.verdigris.admin.FieldWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Lets one node publish at a time. The lease is a node in Consul's catalog, which changes only by
/// compare-and-set. Unlike a session, that needs no further permission. Not thread-safe.
final class PublisherLease {
  static final String NODE = "verdigris-publisher";

  /// Another node takes a lease that it has seen unchanged for this long.
  static final Duration EXPIRY = Duration.ofSeconds(10);

  static final Duration RENEWAL = Duration.ofSeconds(3);

  private final ConsulClient consul;
  private final String self;
  private final LongSupplier nanoClock;

  /// The `ModifyIndex` of the lease; 0 while there is none.
  private long index;

  private long changedNanos;
  private boolean isHeld;
  private boolean isAvailable;

  PublisherLease(ConsulClient consul, String self, LongSupplier nanoClock) {
    this.consul = consul;
    this.self = self;
    this.nanoClock = nanoClock;
  }

  /// Returns whether this node is the publisher, or there is none yet. So Consul gets a lease only with the
  /// first write.
  ///
  /// @param node the lease as Consul lists it now; null if there is none
  boolean update(@Nullable CatalogNode node) throws IOException {
    long listedIndex = node == null ? 0 : node.modifyIndex();
    if (listedIndex != index) {
      index = listedIndex;
      changedNanos = nanoClock.getAsLong();
      isHeld = false;
    }
    isAvailable =
        node == null
            || self.equals(node.meta().get(PublishedNodes.META_KEY))
            || isOlderThan(EXPIRY);
    return node == null || tryHold();
  }

  /// Takes or renews the lease if necessary, and returns whether this node may write now.
  boolean tryHold() throws IOException {
    if (isAvailable && (!isHeld || isOlderThan(RENEWAL))) {
      write();
    }
    return isHeld;
  }

  private boolean isOlderThan(Duration age) {
    return nanoClock.getAsLong() - changedNanos >= age.toNanos();
  }

  private void writeNode(FieldWriter json) {
    json.put("Node", NODE);
    json.put("Address", "127.0.0.1");
    // Consul keeps the index of a node that is written unchanged.
    json.put(
        "Meta", Map.of(PublishedNodes.META_KEY, self, "verdigris-renewal", Long.toString(index)));
    json.put("ModifyIndex", index);
  }

  private void write() throws IOException {
    long sentNanos = nanoClock.getAsLong();
    isHeld = false;
    try {
      Object response =
          consul.send(
              "PUT",
              "txn?" + CatalogPublisher.ONLY_CONSUL,
              List.of(
                  Map.of(
                      "Node", Map.of("Verb", "cas", "Node", FieldWriter.object(this::writeNode)))));
      for (CatalogNode written :
          list(response, "Results", each -> CatalogNode.fromJson(at(each, "Node")))) {
        index = written.modifyIndex();
      }
      changedNanos = sentNanos;
      isHeld = true;
    } catch (ConsulException rejected) {
      // A missing permission has the same status, 409.
      if (!String.valueOf(rejected.getMessage()).contains("index is stale")) {
        throw rejected;
      }
      isAvailable = false;
    }
  }
}
