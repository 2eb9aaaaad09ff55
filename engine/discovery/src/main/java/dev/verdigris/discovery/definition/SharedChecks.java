package dev.verdigris.discovery.definition;

import dev.verdigris.discovery.model.Service;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts between the replicated definition of a check and the probe that other nodes run.
///
/// Every node keeps these in memory. So the compact form leaves out what names the check, and has
/// placeholders for the instance's address and port, and the instances of a service share one string.
public final class SharedChecks {
  /// A check with a longer probe is left to its owner.
  private static final int CHARS_MAX = 1_024;

  /// [DefinitionWriter#check] writes one of these keys after the fields that name the check. Inside
  /// a JSON string, their quotes would be escaped.
  private static final List<String> KEYS = List.of(",\"HTTP\":", ",\"TCP\":", ",\"GRPC\":");

  // JSON text has no control characters.
  private static final String ADDRESS = "\0";
  private static final String PORT = "\1";

  private SharedChecks() {}

  /// Returns whether a probe has no place for credentials, and changes nothing at its target.
  public static boolean isSafeToReplicate(Probe probe) {
    return switch (probe) {
      case Probe.Http http ->
          (http.method().equals("GET") || http.method().equals("HEAD"))
              && http.headers().isEmpty()
              && http.body().isEmpty()
              && http.url().getRawQuery() == null
              && !http.url().getRawAuthority().contains("@");
      case Probe.Tcp _, Probe.Grpc _, Probe.Ttl _, Probe.Alias _ -> true;
      case Probe.Script _, Probe.Maintenance _ -> false;
    };
  }

  /// Returns the compact form of a definition, or the empty string if it has no HTTP, TCP or gRPC probe.
  public static String compact(String definition, Service service) {
    for (String key : KEYS) {
      int start = definition.indexOf(key);
      if (start >= 0 && definition.length() - start <= CHARS_MAX) {
        String probe = definition.substring(start).replace(":" + service.port(), PORT);
        return (service.address().isEmpty() ? probe : probe.replace(service.address(), ADDRESS))
            .intern();
      }
    }
    return "";
  }

  /// Returns the probe that a peer may send to an instance, or null if there is none. Any writer may
  /// have forged the row, so the definition is validated again.
  ///
  /// @param address the instance's address or, if it has none, its node's
  public static Probe.@Nullable Periodic expand(String compact, Service service, String address) {
    String fields = compact.replace(ADDRESS, service.address()).replace(PORT, ":" + service.port());
    try {
      return !compact.isEmpty()
              && Definitions.check(Json.parse("{\"ID\":\"peer\"" + fields)).probe()
                  instanceof Probe.Periodic probe
              && isSafeToReplicate(probe)
              && isInstanceHost(targetOf(probe).getHostString(), address)
          ? probe
          : null;
    } catch (InvalidDefinitionException _) {
      return null;
    }
  }

  /// Returns the unresolved host and the port of a probe that [#expand] has returned.
  public static InetSocketAddress targetOf(Probe.Periodic probe) {
    return switch (probe) {
      case Probe.Http http -> {
        HttpTarget target = Objects.requireNonNull(HttpTarget.of(http.url()));
        yield InetSocketAddress.createUnresolved(target.host(), target.port());
      }
      case Probe.Tcp tcp -> InetSocketAddress.createUnresolved(tcp.host(), tcp.port());
      case Probe.Grpc grpc -> InetSocketAddress.createUnresolved(grpc.host(), grpc.port());
      case Probe.Script _ -> throw new IllegalArgumentException("a script has no target");
    };
  }

  /// A check of any other host, such as a container's private address, would test something else if
  /// it were sent to the instance's address.
  private static boolean isInstanceHost(String host, String address) {
    if (host.equalsIgnoreCase(address) || host.equalsIgnoreCase("localhost")) {
      return true;
    }
    try {
      InetAddress literal = InetAddress.ofLiteral(host);
      return literal.isLoopbackAddress()
          || literal.isAnyLocalAddress()
          || literal.equals(InetAddress.ofLiteral(address));
    } catch (IllegalArgumentException _) {
      return false;
    }
  }
}
