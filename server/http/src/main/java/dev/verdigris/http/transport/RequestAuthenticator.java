package dev.verdigris.http.transport;

import dev.verdigris.access.Identities;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Login;
import dev.verdigris.access.Role;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.message.RequestPrincipal;
import dev.verdigris.http.message.Response;
import org.jspecify.annotations.Nullable;

/// Checks that a request is addressed to this endpoint, then authenticates its bearer token. If no
/// user has a token, every request has the admin role. Thread-safe.
public final class RequestAuthenticator {

  private final Identities identities;
  private final RequestPrincipal anonymous;
  private volatile @Nullable String endpointName;

  public RequestAuthenticator(@Nullable String endpointName, Identities identities) {
    this.endpointName = endpointName;
    this.identities = identities;
    this.anonymous =
        new RequestPrincipal(new Identity("anyone", Role.ADMIN), () -> !identities.hasTokens());
  }

  /// Changes the endpoint name that subsequent requests must match.
  public void setEndpointName(@Nullable String newEndpointName) {
    endpointName = newEndpointName;
  }

  /// @throws HttpStatusException with 400 or 421 if the request is for another endpoint, or with
  ///     401 if it has no valid token
  RequestPrincipal authenticate(RequestHead head) {
    String expected = endpointName;
    String requested = head.endpoint();
    if (expected != null && requested != null && !requested.equals(expected)) {
      throw new HttpStatusException(Response.empty(isVisibleAscii(requested) ? 421 : 400));
    }
    if (!identities.hasTokens()) {
      return anonymous;
    }
    Login login = identities.byToken(head.token());
    if (login == null) {
      throw new HttpStatusException(Response.empty(401));
    }
    return new RequestPrincipal(login.identity(), () -> identities.revalidate(login) != null);
  }

  private static boolean isVisibleAscii(String value) {
    return value.chars().allMatch(c -> c >= 0x20 && c < 0x7f || c == '\t');
  }
}
