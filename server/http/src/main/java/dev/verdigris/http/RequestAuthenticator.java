package dev.verdigris.http;

import dev.verdigris.access.Identities;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Login;
import dev.verdigris.access.Role;
import org.jspecify.annotations.Nullable;

/// Who may ask at all: first whether the request is meant for us, then whose token it carries. If
/// nobody has a token, everyone may do everything. Safe for any thread.
final class RequestAuthenticator {

  private final Identities identities;
  private final RequestPrincipal anyone;
  private volatile @Nullable String endpointName;

  RequestAuthenticator(@Nullable String endpointName, Identities identities) {
    this.endpointName = endpointName;
    this.identities = identities;
    this.anyone =
        new RequestPrincipal(new Identity("anyone", Role.ADMIN), () -> !identities.haveTokens());
  }

  /// Asks for another endpoint of the requests that come from now on.
  void use(@Nullable String newEndpointName) {
    endpointName = newEndpointName;
  }

  /// @throws HttpStatusException with 400 or 421 if another endpoint is meant, 401 without a token
  RequestPrincipal check(RequestHead head) {
    String ours = endpointName;
    String requested = head.endpoint();
    if (ours != null && requested != null && !requested.equals(ours)) {
      throw new HttpStatusException(Response.empty(isVisibleAscii(requested) ? 421 : 400));
    }
    if (!identities.haveTokens()) {
      return anyone;
    }
    Login login = identities.byToken(head.token());
    if (login == null) {
      throw new HttpStatusException(Response.empty(401));
    }
    return new RequestPrincipal(login.identity(), () -> identities.now(login) != null);
  }

  private static boolean isVisibleAscii(String value) {
    return value.chars().allMatch(c -> c >= 0x20 && c < 0x7f || c == '\t');
  }
}
