package dev.verdigris.discovery.consulapi.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.access.Grants;
import dev.verdigris.access.Identities;
import dev.verdigris.access.Role;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import dev.verdigris.discovery.consulapi.http.Route.Permission;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class AccessPolicyTest {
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
