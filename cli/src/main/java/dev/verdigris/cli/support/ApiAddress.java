package dev.verdigris.cli.support;

import dev.verdigris.component.HttpUrls;
import dev.verdigris.config.AddressText;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Locale;

/// The address of a node's HTTP API as a user writes it: `host:8080`, `:8080` for the local host,
/// or a base URL. The host name is resolved only when needed.
///
/// @param node the base URL, without a path
public record ApiAddress(URI node) {
  private static final int PORT_MAX = 0xffff;

  /// @throws IllegalArgumentException if `text` is not a valid address; the message gives examples
  public static ApiAddress parse(String text) {
    String address = text.strip();
    String lower = address.toLowerCase(Locale.ROOT);
    boolean isUrl = lower.startsWith("http://") || lower.startsWith("https://");
    try {
      var uri =
          new URI(
              isUrl ? address : "http://" + (address.startsWith(":") ? "127.0.0.1" : "") + address);
      String scheme = lower.startsWith("https:") ? "https" : "http";
      var base = new URI(scheme + "://" + uri.getRawAuthority());
      int port = HttpUrls.port(base);
      boolean isBaseUrl =
          uri.getRawAuthority() != null
              && HttpUrls.isValid(base)
              && uri.getUserInfo() == null
              && (uri.getPath().isEmpty() || isUrl && uri.getPath().equals("/"))
              && uri.getQuery() == null
              && uri.getFragment() == null;
      if (isBaseUrl && port <= PORT_MAX && (isUrl || port >= 0)) {
        return new ApiAddress(base);
      }
    } catch (URISyntaxException _) {
      // Reported below, with the same message as any other invalid address.
    }
    throw new IllegalArgumentException(
        "'"
            + text
            + "' is not an address such as"
            + " 127.0.0.1:8080, [::1]:8080, localhost:8080, :8080 or http://host:8080");
  }

  static ApiAddress of(InetSocketAddress address) {
    return parse(AddressText.of(address));
  }

  /// Resolves this address for a node to bind to.
  ///
  /// @throws CommandFailedException if the address uses HTTPS, has no port or cannot be resolved
  InetSocketAddress toBindAddress() {
    if (node.getScheme().equals("https") || HttpUrls.port(node) < 0) {
      throw new CommandFailedException(
          "a listening address needs a port and no https://; use --api-addr HOST:PORT");
    }
    try {
      URI url = HttpUrls.connectable(node);
      return new InetSocketAddress(InetAddress.getByName(url.getHost()), url.getPort());
    } catch (UnknownHostException _) {
      throw new CommandFailedException(
          "cannot resolve host " + node.getAuthority().replaceFirst(":\\d+$", ""));
    }
  }
}
