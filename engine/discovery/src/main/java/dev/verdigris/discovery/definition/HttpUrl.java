package dev.verdigris.discovery.definition;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the URLs that Go accepts, which may contain characters that [URI] rejects.
public final class HttpUrl {
  /// The scheme, the user information, the host and port, and the path and query.
  private static final Pattern PARTS =
      Pattern.compile("(?s)([A-Za-z][\\w+.-]*:)?(?://(?:([^/?#]*)@)?([^/?#]*))?([^#]*).*");

  private static final Pattern ILLEGAL =
      Pattern.compile("%(?!\\p{XDigit}{2})|[^\\w.~!$&'()*+,;=:@/?%-]");

  private HttpUrl() {}

  /// Returns null unless `text` is an HTTP or HTTPS URL with a valid host and port.
  public static @Nullable URI parse(String text) {
    return resolve(URI.create(""), text);
  }

  /// Does the same as [#parse] for a reference that may be relative to `base`.
  public static @Nullable URI resolve(URI base, String reference) {
    Matcher parts = PARTS.matcher(reference.strip());
    if (!parts.matches()) {
      return null;
    }
    var url = new StringBuilder(Objects.requireNonNullElse(parts.group(1), ""));
    String host = parts.group(3);
    String rest = escape(parts.group(4));
    if (host != null) {
      url.append("//");
      if (parts.group(2) != null) {
        url.append(escape(parts.group(2)).replace("@", "%40")).append('@');
      }
      url.append(host.startsWith(":") ? "localhost" : "").append(host.replaceFirst(":$", ""));
    } else if (rest.isEmpty() || rest.startsWith("?")) {
      url.append(base.getRawPath()); // URI follows RFC 2396, which drops the last segment.
    }
    try {
      URI resolved = base.resolve(new URI(url + rest));
      return HttpTarget.of(resolved) == null ? null : resolved;
    } catch (URISyntaxException _) {
      return null;
    }
  }

  private static String escape(String text) {
    return ILLEGAL
        .matcher(text)
        .replaceAll(found ->
            HexFormat.of()
                .withPrefix("%")
                .withUpperCase()
                .formatHex(found.group().getBytes(StandardCharsets.UTF_8)));
  }
}
