package dev.verdigris.discovery.definition;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How a check gets its results.
public sealed interface Probe {
  /// Returns the value of the check's `type` column.
  default String type() {
    return switch (this) {
      case Http _ -> "http";
      case Tcp _ -> "tcp";
      case Grpc _ -> "grpc";
      case Script _ -> "script";
      case Ttl _ -> "ttl";
      case Alias _ -> "alias";
      case Maintenance _ -> "maintenance";
    };
  }

  /// A probe that the node runs at an interval.
  sealed interface Periodic extends Probe {
    Schedule schedule();
  }

  /// @param interval the time between the end of one probe and the start of the next
  record Schedule(Duration interval, Duration timeout) {}

  /// @param serverName the name to send and to verify; empty for the host of the target
  record Tls(String serverName, boolean skipVerify) {}

  /// @param tls applies to `https` URLs
  record Http(
      Schedule schedule,
      URI url,
      String method,
      Map<String, List<String>> headers,
      String body,
      boolean followRedirects,
      Tls tls)
      implements Periodic {}

  /// @param tls null if connecting is enough
  record Tcp(Schedule schedule, String host, int port, @Nullable Tls tls) implements Periodic {}

  /// @param service the name to ask `grpc.health.v1` about; empty for the whole server
  /// @param tls null for plaintext
  record Grpc(Schedule schedule, String host, int port, String service, @Nullable Tls tls)
      implements Periodic {
    /// Returns the value of the `GRPC` field.
    public String target() {
      return Names.hostAndPort(host, port) + (service.isEmpty() ? "" : "/" + service);
    }
  }

  /// @param arguments the program and its arguments; no shell is involved
  record Script(Schedule schedule, List<String> arguments) implements Periodic {}

  /// The application reports the status, at least once per `ttl`.
  record Ttl(Duration ttl) implements Probe {}

  /// Follows the health of another instance or node.
  ///
  /// @param node empty for this node
  /// @param serviceId empty for the node itself
  record Alias(String node, String serviceId) implements Probe {}

  /// Always critical.
  record Maintenance() implements Probe {}
}
