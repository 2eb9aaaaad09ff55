package dev.verdigris.discovery.consulapi.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.access.Grants;
import dev.verdigris.access.Identities;
import dev.verdigris.access.Policy;
import dev.verdigris.access.Role;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import dev.verdigris.discovery.consulapi.http.Route.Permission;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class AccessPolicyTest {
  private static final User READER =
      new User("app", Role.READ, List.of(), List.of(TokenHash.of("known")), List.of());
  private static final Route PUT = new Route("PUT", "kv/", Permission.WRITE, _ -> Response.OK);

  @Test
  void keyValueRoutesNeedTheMatchingGrantOnTheirTable() {
    var reader = new Grants(List.of("discovery_kv"), List.of());
    var writer = new Grants(List.of(), List.of("discovery_kv"));
    var other = new Grants(List.of("orders"), List.of("orders"));

    assertThatCode(() -> authorize(reader, "kv/", Permission.READ)).doesNotThrowAnyException();
    assertThatCode(() -> authorize(writer, "kv/", Permission.WRITE)).doesNotThrowAnyException();
    assertThatThrownBy(() -> authorize(reader, "kv/", Permission.WRITE))
        .hasMessageContaining("no grant to write discovery_kv");
    assertThatThrownBy(() -> authorize(other, "kv/", Permission.READ))
        .hasMessageContaining("no grant to read discovery_kv");
  }

  @Test
  void catalogRoutesNeedAllCatalogTables() {
    var all =
        new Grants(List.of("discovery_nodes", "discovery_services", "discovery_checks"), List.of());
    var some = new Grants(List.of("discovery_nodes", "discovery_services"), List.of());

    assertThatCode(() -> authorize(all, "health/service/", Permission.READ))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> authorize(some, "health/service/", Permission.READ))
        .hasMessageContaining("no grant to read discovery_checks");
  }

  @Test
  void defaultTokenStandsInForAMissingOneButNotForAWebPage() {
    var user = new User("app", Role.READ, List.of(), List.of(TokenHash.of("default")), List.of());
    var access =
        new AccessPolicy(
            new Identities(List.of(user)), true, AnonymousAccess.AUTO, TokenHash.of("default"));
    Route route = Route.get("kv/", _ -> Response.OK);
    InetAddress loopback = InetAddress.getLoopbackAddress();
    var local = new AccessPolicy.Client(loopback, "", "localhost", false);
    var page = new AccessPolicy.Client(loopback, "", "rebound.example", false);

    assertThat(access.authorize(local, route).user().name()).isEqualTo("app");
    assertThatThrownBy(() -> access.authorize(page, route)).hasMessageContaining("DNS rebinding");
    access.reconfigure(true, AnonymousAccess.AUTO, TokenHash.of("revoked"));
    assertThatThrownBy(() -> access.authorize(local, route)).hasMessageContaining("ACL not found");
  }

  @Test
  void anonymousAccessNoneOverridesTheDefaultToken() {
    var user = new User("app", Role.READ, List.of(), List.of(TokenHash.of("default")), List.of());
    var access =
        new AccessPolicy(
            new Identities(List.of(user)), true, AnonymousAccess.NONE, TokenHash.of("default"));
    var client = new AccessPolicy.Client(InetAddress.getLoopbackAddress(), "", "localhost", false);

    assertThatThrownBy(() -> access.authorize(client, Route.get("kv/", _ -> Response.OK)))
        .hasMessageContainingAll("send a user's token", "verdigris user add");
  }

  @Test
  void unknownTokenIsAnonymousWhereAnonymousClientsMayDoEverything() {
    var access = new AccessPolicy(new Identities(List.of(READER)), true, AnonymousAccess.WRITE);

    assertThat(access.authorize(withToken("leftover"), PUT).user().name())
        .isEqualTo(User.ANONYMOUS);
    assertThatThrownBy(() -> access.authorize(withToken("known"), PUT))
        .hasMessageContaining("Permission denied");
  }

  @Test
  void unknownTokenIsRejectedWhereAnonymousClientsAreLimited() {
    var identities = new Identities(List.of(READER));
    var access = new AccessPolicy(identities, true, AnonymousAccess.WRITE);
    AccessPolicy.Client client = withToken("leftover");
    var reserved = new InetSocketAddress(InetAddress.getLoopbackAddress(), 18_500);

    access.reserveForAdmins(List.of(reserved));
    assertThatThrownBy(() -> access.admit(client, reserved)).hasMessageContaining("ACL not found");
    access.reconfigure(true, AnonymousAccess.READ, null);
    assertThatThrownBy(() -> access.authorize(client, PUT)).hasMessageContaining("ACL not found");
    access.reconfigure(true, AnonymousAccess.WRITE, TokenHash.of("known"));
    assertThatThrownBy(() -> access.authorize(client, PUT)).hasMessageContaining("ACL not found");
    access.reconfigure(true, AnonymousAccess.WRITE, null);
    var anonymous =
        new User(
            User.ANONYMOUS,
            Role.READ,
            List.of(),
            List.of(),
            List.of(),
            false,
            null,
            new Policy(List.of()));
    identities.replaceUsers(List.of(READER, anonymous));
    assertThatThrownBy(() -> access.authorize(client, PUT)).hasMessageContaining("ACL not found");
  }

  @Test
  void ignoredTokenCountsAsAGuessOnlyIfItIsShort() {
    var access = new AccessPolicy(new Identities(List.of(READER)), true, AnonymousAccess.WRITE);

    assertThatThrownBy(() -> sendDifferentTokens(access, "short"))
        .hasMessageContaining("too many failed logins");
    assertThatCode(() -> sendDifferentTokens(access, "x".repeat(32))).doesNotThrowAnyException();
  }

  private static void sendDifferentTokens(AccessPolicy access, String prefix) {
    for (int i = 0; i < 1_000; i++) {
      access.authorize(withToken(prefix + i), PUT);
    }
  }

  private static AccessPolicy.Client withToken(String token) {
    return new AccessPolicy.Client(InetAddress.getLoopbackAddress(), token, "localhost", false);
  }

  private static void authorize(Grants grants, String path, Permission permission) {
    var user =
        new User(
            "app",
            Role.WRITE,
            List.of(),
            List.of(TokenHash.of("secret")),
            List.of(),
            false,
            grants);
    var client =
        new AccessPolicy.Client(InetAddress.getLoopbackAddress(), "secret", "localhost", false);
    var route =
        new Route(
            "GET",
            path,
            permission,
            _ -> {
              throw new AssertionError("authorization must not run the handler");
            });
    new AccessPolicy(new Identities(List.of(user)), true, AnonymousAccess.AUTO)
        .authorize(client, route);
  }
}
