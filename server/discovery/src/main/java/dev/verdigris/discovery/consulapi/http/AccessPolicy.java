package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.access.Grants;
import dev.verdigris.access.Identities;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Login;
import dev.verdigris.access.LoginGuard.Protocol;
import dev.verdigris.access.Role;
import dev.verdigris.discovery.consulapi.http.Route.Permission;
import dev.verdigris.discovery.tables.CatalogTables;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;

/// Decides what a client may do. Thread-safe.
public final class AccessPolicy {
  private static final AsciiString TOKEN_HEADER = AsciiString.cached("x-consul-token");
  private static final String BEARER = "Bearer ";
  private static final List<String> KV_TABLES = List.of(CatalogTables.KV);
  private static final List<String> CATALOG_TABLES =
      List.of(CatalogTables.NODES, CatalogTables.SERVICES, CatalogTables.CHECKS);

  private final Identities identities;
  private final boolean isLoopback;
  private final AnonymousAccess anonymous;

  /// What a request says about its sender. An absent value is empty.
  record Client(InetAddress address, String token, String host, boolean hasOrigin) {
    static Client of(InetAddress address, HttpHeaders headers, Request request) {
      String token = request.text("token");
      if (token.isEmpty()) {
        token = headers.get(TOKEN_HEADER, "");
      }
      String authorization = headers.get(HttpHeaderNames.AUTHORIZATION, "");
      if (token.isEmpty() && authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
        token = authorization.substring(BEARER.length()).strip();
      }
      return new Client(
          address,
          token,
          headers.get(HttpHeaderNames.HOST, ""),
          headers.contains(HttpHeaderNames.ORIGIN));
    }
  }

  public AccessPolicy(Identities identities, boolean isLoopback, AnonymousAccess anonymous) {
    this.identities = identities;
    this.isLoopback = isLoopback;
    this.anonymous = anonymous;
  }

  /// @throws ApiException with status 403 if the client does not have the permission
  void authorize(Client client, Route route) {
    Permission permission = route.permission();
    if (permission == Permission.NONE) {
      return;
    }
    // A browser sends Origin with every PUT and DELETE, even to what it considers the same origin.
    if (client.hasOrigin() && permission != Permission.READ) {
      throw denied("a web page may not write; send the request without an Origin header");
    }
    // Like Consul without ACLs, a node without tokens accepts clients that still send one.
    if (client.token().isEmpty() || !identities.requiresToken()) {
      authorizeAnonymous(client, permission);
      return;
    }
    Login login = identities.guard().byToken(client.address(), client.token());
    if (login == null) {
      throw identities.guard().rejectToken(Protocol.CONSUL, client.address(), client.token())
          ? new ApiException(429, "too many failed logins from this address; retry later")
          : new ApiException(403, "ACL not found: no user of this node has that token");
    }
    Identity user = login.identity();
    if (permission == Permission.WRITE && !user.hasRole(Role.WRITE)) {
      throw denied("the user " + user.name() + " needs the role write");
    }
    if (permission == Permission.REGISTER && !user.mayRegister()) {
      throw denied("the user " + user.name() + " needs register = true, or the role admin");
    }
    if (permission == Permission.ADMIN && !user.hasRole(Role.ADMIN)) {
      throw denied("the user " + user.name() + " needs the role admin");
    }
    Grants grants = user.grants();
    if (grants != null && (permission == Permission.READ || permission == Permission.WRITE)) {
      boolean writes = permission == Permission.WRITE;
      for (String table : writes || route.path().startsWith("kv/") ? KV_TABLES : CATALOG_TABLES) {
        if (!(writes ? grants.mayWrite(table) : grants.mayRead(table))) {
          throw denied(
              "the user "
                  + user.name()
                  + " has no grant to "
                  + (writes ? "write " : "read ")
                  + table);
        }
      }
    }
  }

  private void authorizeAnonymous(Client client, Permission permission) {
    boolean isAllowed =
        switch (anonymous) {
          case AUTO -> isLoopback && !identities.requiresToken();
          case NONE -> false;
          case READ -> permission == Permission.READ;
          case WRITE -> true;
        };
    if (!isAllowed) {
      identities.guard().rejectToken(Protocol.CONSUL, client.address(), "");
      throw denied("send a user's token in the header X-Consul-Token");
    }
    if (anonymous == AnonymousAccess.AUTO && isPublicName(client.host())) {
      throw denied(
          "the Host header is "
              + client.host()
              + ", which a web page could send after DNS rebinding; connect to localhost or an IP"
              + " address, or set discovery.consul_api_anonymous");
    }
  }

  /// Returns whether a third party could control the DNS records of the name in a Host header.
  private static boolean isPublicName(String host) {
    if (host.startsWith("[")) {
      return false;
    }
    int colon = host.indexOf(':');
    String name = colon < 0 ? host : host.substring(0, colon);
    if (name.indexOf('.') < 0 || NetUtil.isValidIpV4Address(name)) {
      return false;
    }
    String lowercase = name.toLowerCase(Locale.ROOT);
    return !lowercase.endsWith(".localhost") && !lowercase.endsWith(".consul");
  }

  private static ApiException denied(String reason) {
    return new ApiException(403, "Permission denied: " + reason);
  }
}
