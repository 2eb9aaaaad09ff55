package dev.verdigris.discovery.definition;

import java.net.URI;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Where the request for a URL goes. Unlike [URI#getHost], this accepts underscores in host names,
/// which container runtimes generate.
///
/// @param host a host name, or an IP address without brackets
/// @param authority the value of the `Host` header
public record HttpTarget(boolean isTls, String host, int port, String authority) {
  private static final Pattern AUTHORITY =
      Pattern.compile("(?:[^@]*@)?((?:\\[([\\p{XDigit}:.]+)]|([\\w.-]+))(?::(\\d{1,5}))?)");

  /// Returns null unless `url` is an HTTP or HTTPS URL with a valid host and port.
  public static @Nullable HttpTarget of(URI url) {
    boolean isTls = "https".equalsIgnoreCase(url.getScheme());
    Matcher parts = AUTHORITY.matcher(Objects.requireNonNullElse(url.getRawAuthority(), ""));
    if (!(isTls || "http".equalsIgnoreCase(url.getScheme())) || !parts.matches()) {
      return null;
    }
    int defaultPort = isTls ? 443 : 80;
    int port = parts.group(4) == null ? defaultPort : Integer.parseInt(parts.group(4));
    String host = Objects.requireNonNullElse(parts.group(2), parts.group(3));
    return port < 1 || port > Names.PORT_MAX
        ? null
        : new HttpTarget(isTls, host, port, parts.group(1));
  }
}
