package dev.verdigris.cli;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Locale;

/// Where the HTTP API of a node is, as people write it: `host:8080`, `:8080` for this machine, or
/// the beginning of a URL. Nothing is resolved before it is needed.
///
/// @param node without a path
record ApiAddress(URI node) {
  private static final int PORT_MAX = 0xffff;

  /// @throws IllegalArgumentException if it is none; the message shows what one looks like
  static ApiAddress parse(String text) {
    String address = text.strip();
    String lower = address.toLowerCase(Locale.ROOT);
    boolean isUrl = lower.startsWith("http://") || lower.startsWith("https://");
    try {
      var uri =
          new URI(
              isUrl ? address : "http://" + (address.startsWith(":") ? "127.0.0.1" : "") + address);
      boolean isPlain =
          uri.getHost() != null
              && uri.getUserInfo() == null
              && (uri.getPath().isEmpty() || isUrl && uri.getPath().equals("/"))
              && uri.getQuery() == null
              && uri.getFragment() == null;
      if (isPlain && uri.getPort() <= PORT_MAX && (isUrl || uri.getPort() >= 0)) {
        return new ApiAddress(
            new URI(
                lower.startsWith("https:") ? "https" : "http",
                null,
                uri.getHost(),
                uri.getPort(),
                null,
                null,
                null));
      }
    } catch (URISyntaxException _) {
      // Said below, in the same words for every way to be wrong.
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

  /// For a node that is to listen there.
  ///
  /// @throws CommandFailed if this machine cannot tell what the name stands for
  InetSocketAddress toListenAt() {
    if (node.getScheme().equals("https") || node.getPort() < 0) {
      throw new CommandFailed(
          "a node speaks HTTP without TLS, at a port that is named:" + " --api-addr HOST:PORT");
    }
    try {
      return new InetSocketAddress(InetAddress.getByName(node.getHost()), node.getPort());
    } catch (UnknownHostException _) {
      throw new CommandFailed("no address is known for the host " + node.getHost());
    }
  }
}
