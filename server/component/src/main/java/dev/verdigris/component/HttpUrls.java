package dev.verdigris.component;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Supports URLs whose host name contains an underscore, as the names of Docker Compose services
/// often do. [URI] reports no host for such a URL, and HTTP libraries therefore reject it.
public final class HttpUrls {
  private static final Pattern AUTHORITY = Pattern.compile("(\\w[\\w.-]*)(?::(\\d{1,5}))?");

  private HttpUrls() {}

  /// Looks up the address of a host name.
  @FunctionalInterface
  interface Resolver {
    InetAddress resolve(String host) throws UnknownHostException;
  }

  /// Returns whether `url` has the scheme `http` or `https`, and a host.
  public static boolean isValid(URI url) {
    return ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
        && (url.getHost() != null || needsResolving(url));
  }

  /// Returns the port, or -1 if the URL has none.
  public static int port(URI url) {
    Matcher authority = authority(url);
    return url.getHost() == null && authority.matches() && authority.group(2) != null
        ? Integer.parseInt(authority.group(2))
        : url.getPort();
  }

  /// Returns whether HTTP libraries accept `url` only after [#connectable].
  public static boolean needsResolving(URI url) {
    return url.getHost() == null && url.getRawAuthority() != null && authority(url).matches();
  }

  /// Returns a URL that HTTP libraries accept: `url` itself, or if its host name has an underscore,
  /// the URL with that host's current address. With TLS, the certificate must then list the address;
  /// Java accepts no certificate for such a name. May block for a DNS query.
  public static URI connectable(URI url) throws UnknownHostException {
    return connectable(url, InetAddress::getByName);
  }

  static URI connectable(URI url, Resolver resolver) throws UnknownHostException {
    Matcher authority = authority(url);
    if (url.getHost() != null || !authority.matches()) {
      return url;
    }
    String host = authority.group(1);
    String address = resolver.resolve(host).getHostAddress();
    String start = url.getScheme() + "://";
    return URI.create(
        start
            + (address.contains(":") ? "[" + address + "]" : address)
            + url.toString().substring(start.length() + host.length()));
  }

  private static Matcher authority(URI url) {
    return AUTHORITY.matcher(String.valueOf(url.getRawAuthority()));
  }
}
