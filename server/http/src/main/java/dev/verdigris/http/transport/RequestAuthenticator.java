package dev.verdigris.http.transport;

import dev.verdigris.access.Identities;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Login;
import dev.verdigris.access.LoginGuard.Protocol;
import dev.verdigris.access.Role;
import dev.verdigris.http.message.ErrorCode;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.message.RequestPrincipal;
import dev.verdigris.http.message.Response;
import org.jspecify.annotations.Nullable;

/// Checks the origin of a request and that it is addressed to this endpoint, then authenticates its
/// bearer token. If tokens are not required, every request has the admin role. Thread-safe.
public final class RequestAuthenticator {
  /// The name of every client while authentication is disabled.
  static final String ANONYMOUS = "anyone";

  private final Identities identities;
  private final OriginPolicy origins;
  private final RequestPrincipal anonymous;
  private volatile @Nullable String endpointName;

  public RequestAuthenticator(
      @Nullable String endpointName, Identities identities, OriginPolicy origins) {
    this.endpointName = endpointName;
    this.identities = identities;
    this.origins = origins;
    var anyone = new Identity(ANONYMOUS, Role.ADMIN);
    this.anonymous =
        new RequestPrincipal(
            anyone,
            () -> identities.requiresToken() ? null : anyone,
            identities.refusals(),
            identities.audit());
  }

  /// Changes the endpoint name that subsequent requests must match.
  public void setEndpointName(@Nullable String newEndpointName) {
    endpointName = newEndpointName;
  }

  /// Like [#tryAuthenticate], but records a failed login.
  ///
  /// @throws HttpStatusException with 401 or 429 if the request has no valid token
  RequestPrincipal authenticate(Exchange exchange) {
    RequestPrincipal principal = tryAuthenticate(exchange);
    if (principal != null) {
      return principal;
    }
    throw identities
            .guard()
            .rejectToken(Protocol.HTTP, exchange.clientAddress(), exchange.head().token())
        ? HttpStatusException.text(429, "too many failed logins from this address; retry later")
        : HttpStatusException.json(
            ErrorCode.UNAUTHENTICATED,
            "authentication failed: send a valid token in the header `authorization: Bearer"
                + " TOKEN`");
  }

  /// @return null if the request has no valid token
  /// @throws HttpStatusException with 400 or 421 if the request is for another endpoint, or as
  ///     [OriginPolicy#apply] does
  @Nullable RequestPrincipal tryAuthenticate(Exchange exchange) {
    RequestHead head = exchange.head();
    boolean isOpen = !identities.requiresToken();
    origins.apply(exchange, isOpen);
    String expected = endpointName;
    String requested = head.endpoint();
    if (expected != null && requested != null && !requested.equals(expected)) {
      throw new HttpStatusException(Response.empty(isVisibleAscii(requested) ? 421 : 400));
    }
    if (isOpen) {
      return anonymous;
    }
    Login login = identities.guard().byToken(exchange.clientAddress(), head.token());
    return login == null
        ? null
        : new RequestPrincipal(
            login.identity(),
            () -> identities.revalidate(login),
            identities.refusals(),
            identities.audit());
  }

  private static boolean isVisibleAscii(String value) {
    return value.chars().allMatch(c -> c >= 0x20 && c < 0x7f || c == '\t');
  }
}
