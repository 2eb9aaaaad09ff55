package dev.verdigris.discovery.model;

import dev.verdigris.healthprotocol.NodeLiveness;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node together with its health.
///
/// @param ip the node's address; null if that is a host name
/// @param checks the checks of the node itself: `serfHealth` unless the node is external, and then
///     the others by ID
/// @param status the worst status of `checks`
public record NodeView(
    Node node,
    @Nullable InetAddress ip,
    NodeLiveness liveness,
    List<Check> checks,
    Status status,
    long createIndex,
    long modifyIndex) {

  public String name() {
    return node.name();
  }
}
