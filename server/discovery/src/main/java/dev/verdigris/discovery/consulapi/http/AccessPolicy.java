package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.access.Access;
import dev.verdigris.access.Identities;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Login;
import dev.verdigris.access.LoginGuard;
import dev.verdigris.access.LoginGuard.Protocol;
import dev.verdigris.access.Policy;
import dev.verdigris.access.Resource;
import dev.verdigris.access.Role;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import dev.verdigris.component.Auditor;
import dev.verdigris.discovery.consulapi.http.Route.Permission;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Decides what a client may do. Thread-safe.
public final class AccessPolicy {
  private static final AsciiString TOKEN_HEADER = AsciiString.cached("x-consul-token");
  private static final String BEARER = "Bearer ";
  private static final Identity ANONYMOUS_READER = new Identity(User.ANONYMOUS, Role.READ);
  private static final Identity ANONYMOUS_ADMIN = new Identity(User.ANONYMOUS, Role.ADMIN);
  private static final Identity NO_PERMISSIONS =
      new Identity(User.ANONYMOUS, Role.READ, false, null, new Policy(List.of()));

  private final Identities identities;
  private volatile Rules rules;
  private volatile List<InetSocketAddress> adminAddresses = List.of();

  private record Rules(
      boolean isLoopback, AnonymousAccess anonymous, @Nullable TokenHash defaultToken) {}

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
    this(identities, isLoopback, anonymous, null);
  }

  /// @param defaultToken stands in for a missing token; null if none does
  public AccessPolicy(
      Identities identities,
      boolean isLoopback,
      AnonymousAccess anonymous,
      @Nullable TokenHash defaultToken) {
    this.identities = identities;
    this.rules = new Rules(isLoopback, anonymous, defaultToken);
  }

  /// Applies to all further requests.
  public void reconfigure(
      boolean isLoopback, AnonymousAccess anonymous, @Nullable TokenHash defaultToken) {
    rules = new Rules(isLoopback, anonymous, defaultToken);
  }

  /// Makes these addresses reject every request without an admin's token.
  public void reserveForAdmins(List<InetSocketAddress> addresses) {
    adminAddresses = addresses;
  }

  /// @throws ApiException with status 403 if the client may not use the address that it has connected to
  void admit(Client client, InetSocketAddress local) {
    if (adminAddresses.contains(local)
        && (client.token().isEmpty() || !logIn(client, false).hasRole(Role.ADMIN))) {
      throw denied(
          "this address is in discovery.consul_api_admin_addr, and needs an admin's token");
    }
  }

  /// @throws ApiException with status 403 if the client does not have the permission
  Caller authorize(Client client, Route route) {
    Permission permission = route.permission();
    if (permission == Permission.NONE) {
      return callerOf(NO_PERMISSIONS, client);
    }
    // A browser sends Origin with every PUT and DELETE, even to what it considers the same origin.
    if (client.hasOrigin() && permission != Permission.READ) {
      throw denied("a web page may not write; send the request without an Origin header");
    }
    // Like Consul without ACLs, a node without tokens accepts clients that still send one.
    boolean isAnonymous = client.token().isEmpty() || !identities.requiresToken();
    Caller caller =
        callerOf(
            isAnonymous ? admitAnonymous(client, permission) : logIn(client, isOpenToAll()),
            client);
    if (permission == Permission.ADMIN && !caller.user().hasRole(Role.ADMIN)) {
      throw caller.refuse("the user " + caller.user().name() + " needs the role admin");
    }
    if (!caller.hasPolicy()) { // The role and the grants apply to all names alike.
      switch (permission) {
        case READ ->
            caller.require(
                Access.READ, route.path().startsWith("kv/") ? Resource.KEY : Resource.SERVICE, "");
        case WRITE -> caller.require(Access.WRITE, Resource.KEY, "");
        case REGISTER -> caller.require(Access.WRITE, Resource.SERVICE, "");
        case AGENT -> caller.require(Access.WRITE, Resource.AGENT, "");
        case NONE, ADMIN -> {}
      }
    }
    return caller;
  }

  private Caller callerOf(Identity user, Client client) {
    return new Caller(
        user,
        identities.refusals(),
        new Auditor(identities.audit(), user.name(), client.address()));
  }

  /// Returns whether a request without a token may do everything, as in Consul without ACLs.
  private boolean isOpenToAll() {
    Rules current = rules;
    return current.anonymous() == AnonymousAccess.WRITE
        && current.defaultToken() == null
        && identities.anonymous() == null;
  }

  /// @param ignoresUnknown whether a token that no user has counts as none. A short one is still a
  ///     guess, because the response can reveal whether a user has it
  private Identity logIn(Client client, boolean ignoresUnknown) {
    LoginGuard guard = identities.guard();
    Login login = guard.byToken(client.address(), client.token());
    if (login != null) {
      return login.identity();
    }
    boolean isFailure = !ignoresUnknown || LoginGuard.isGuessable(client.token());
    if (isFailure && guard.rejectToken(Protocol.CONSUL, client.address(), client.token())) {
      throw new ApiException(429, "too many failed logins from this address; retry later");
    }
    if (!ignoresUnknown) {
      throw new ApiException(403, "ACL not found: no user of this node has that token");
    }
    return ANONYMOUS_ADMIN;
  }

  private Identity admitAnonymous(Client client, Permission permission) {
    Rules current = rules;
    AnonymousAccess anonymous = current.anonymous();
    Identity user =
        identities.requiresToken() && anonymous != AnonymousAccess.NONE
            ? defaultUser(current.defaultToken())
            : null;
    if (user == null) {
      user =
          switch (anonymous) {
            case AUTO ->
                current.isLoopback() && !identities.requiresToken() ? ANONYMOUS_ADMIN : null;
            case NONE -> null;
            case READ -> permission == Permission.READ ? ANONYMOUS_READER : null;
            case WRITE -> ANONYMOUS_ADMIN;
          };
    }
    if (user == null) {
      identities.guard().rejectToken(Protocol.CONSUL, client.address(), "");
      throw denied(
          "send a user's token in the header X-Consul-Token; `verdigris user add` creates one");
    }
    if (anonymous == AnonymousAccess.AUTO && isPublicName(client.host())) {
      throw denied(
          "the Host header is "
              + client.host()
              + ", which a web page could send after DNS rebinding; connect to localhost or an IP"
              + " address, or set discovery.consul_api_anonymous");
    }
    return user;
  }

  /// A default token that no user has is no failed login of the client.
  private @Nullable Identity defaultUser(@Nullable TokenHash token) {
    if (token == null) {
      return identities.anonymous();
    }
    Login login = identities.byToken(token);
    if (login == null) {
      throw new ApiException(403, "ACL not found: no user has discovery.consul_api_default_token");
    }
    return login.identity();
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
