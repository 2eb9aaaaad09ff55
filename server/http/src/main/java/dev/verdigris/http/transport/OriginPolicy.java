package dev.verdigris.http.transport;

import dev.verdigris.http.message.ApiPaths;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.PathParameter;
import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.message.Response;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decides which web pages may use the API, and supplies the CORS headers for them. Thread-safe.
///
/// Sources: fetch.spec.whatwg.org, "CORS protocol".
public final class OriginPolicy {
  private static final String PREFLIGHT_CACHE_SECONDS = "600";

  /// A host that is not resolved with DNS. Browsers parse four numbers as an IPv4 address.
  private static final Pattern FIXED_HOST =
      Pattern.compile("(?i)(?:localhost|\\d+(?:\\.\\d+){3}|\\[[0-9a-f:.]+])(?::\\d+)?");

  private volatile Set<String> allowed = Set.of();

  /// @param origins in the form that browsers send, such as `https://app.example`
  public void setAllowed(Set<String> origins) {
    allowed = Set.copyOf(origins);
  }

  /// Protects the one route that runs SQL for a `GET`. A browser sends no `Origin` with a `GET` that it considers same-origin, as it does after DNS rebinding.
  private void requireKnownHost(@Nullable String header) {
    String host = header == null ? "localhost" : header.toLowerCase(Locale.ROOT);
    if (!FIXED_HOST.matcher(host).matches()
        && !allowed.contains("http://" + host)
        && !allowed.contains("https://" + host)) {
      throw HttpStatusException.text(
          403,
          "this API needs no token, so a GET may not subscribe through the host name "
              + host
              + ": use POST or an IP address, or add http://"
              + host
              + " to api.cors_origins");
    }
  }

  /// Checks the `Origin` of a request, and adds the CORS headers to its response.
  ///
  /// @param isOpen whether the API accepts requests without a token. It then rejects every origin
  ///     that is neither listed nor [its own][#isOwnPage], because after DNS rebinding a browser considers the request same-origin
  ///     and does not apply CORS
  /// @throws HttpStatusException with 403 for a rejected origin, or with 204 to complete a preflight
  ///     request, which has no credentials
  void apply(Exchange exchange, boolean isOpen) {
    RequestHead head = exchange.head();
    String origin = head.origin();
    if (origin == null) {
      if (isOpen
          && !head.method().equals(HttpMethod.POST)
          && PathParameter.path(head.uri()).equals(ApiPaths.SUBSCRIPTIONS)) {
        requireKnownHost(head.host());
      }
      return;
    }
    boolean isPreflight = head.method().equals(HttpMethod.OPTIONS);
    if (!allowed.contains(origin.toLowerCase(Locale.ROOT))) {
      if (isPreflight || (isOpen && !isOwnPage(origin, head.host()))) {
        throw HttpStatusException.text(
            403, "the origin " + origin + " may not use this API: add it to api.cors_origins");
      }
    } else if (isPreflight) {
      exchange.setCorsHeaders(
          Map.of(
              "access-control-allow-origin", origin,
              "access-control-allow-methods", "GET, POST",
              "access-control-allow-headers", "authorization, *", // The wildcard excludes it.
              "access-control-max-age", PREFLIGHT_CACHE_SECONDS,
              "vary", "origin"));
      throw new HttpStatusException(Response.empty(204));
    } else {
      exchange.setCorsHeaders(
          Map.of(
              "access-control-allow-origin", origin,
              "access-control-expose-headers", "*",
              "vary", "origin"));
    }
  }

  /// Returns whether this server has delivered the page, as it does for the web console. An origin
  /// that equals the host proves this only if DNS rebinding cannot produce it: an IP address,
  /// `localhost`, or a name that the browser has verified against the certificate.
  private static boolean isOwnPage(String origin, @Nullable String host) {
    return host != null
        && (origin.equalsIgnoreCase("https://" + host)
            || (origin.equalsIgnoreCase("http://" + host) && FIXED_HOST.matcher(host).matches()));
  }
}
