package dev.verdigris.store;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The client that a statement runs for.
///
/// @param user empty if the client did not authenticate
/// @param address null for work that originates in the node
public record StatementOrigin(Source source, String user, @Nullable SocketAddress address) {
  /// The interface through which a statement arrived.
  public enum Source {
    HTTP,
    POSTGRES,
    LIVE_QUERY,
    TEMPLATE;

    /// Returns the name in logs and JSON, such as `live_query`.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Returns the origin of work that has no client.
  public static StatementOrigin of(Source source) {
    return new StatementOrigin(source, "", null);
  }

  /// Returns the client's address as `HOST:PORT`, or an empty string if there is none.
  public String client() {
    if (!(address instanceof InetSocketAddress inet)) {
      return "";
    }
    String host = inet.getHostString();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + inet.getPort();
  }

  /// Returns a key that is equal for statements that count against the same share of the readers:
  /// those of one user or, without authentication, of one host.
  public Object shareKey() {
    if (!user.isEmpty()) {
      return user;
    }
    return address instanceof InetSocketAddress inet && !inet.isUnresolved()
        ? inet.getAddress()
        : source;
  }
}
