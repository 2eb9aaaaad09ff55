package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.elements;
import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

import dev.verdigris.consul.AgentMember;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.ConsulException;
import dev.verdigris.net.HostAddresses;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A running Consul agent, and what its `agent/self` says.
///
/// @param meta the metadata of its node
/// @param settings its effective configuration. Consul does not promise a stable `DebugConfig`, so each
///     of its fields has a default
/// @param members the agent's view of its datacenter
record ConsulAgent(
    ConsulClient api,
    String name,
    String datacenter,
    String address,
    boolean isServer,
    Map<String, String> meta,
    Map<String, @Nullable Object> settings,
    List<AgentMember> members) {
  static ConsulAgent read(ConsulClient api) throws IOException {
    Object self = api.get("agent/self");
    if (isVerdigris(self)) {
      throw new MigrationException(
          api + " is a Verdigris node; run this command on a host that has not moved");
    }
    Object config = at(self, "Config");
    var agent =
        new ConsulAgent(
            api,
            text(config, "NodeName"),
            text(config, "Datacenter"),
            text(at(self, "Member"), "Addr"),
            flag(config, "Server"),
            ApiEntries.strings(at(self, "Meta")),
            entries(at(self, "DebugConfig")),
            elements(api.get("agent/members?segment=_all"), AgentMember::fromJson));
    if (!agent.hasAcls()
        && agent.members.stream().anyMatch(each -> each.isServer() && each.hasAcls())) {
      throw new MigrationException(
          "Consul's servers have ACLs, but this agent does not, so it cannot show tokens; set"
              + " acl.enabled in its configuration");
    }
    return agent;
  }

  static boolean isVerdigris(@Nullable Object self) {
    return at(self, "Config", "VerdigrisVersion") != null;
  }

  /// Returns the names of the running agents that are not servers.
  List<String> liveClients() {
    return members.stream()
        .filter(each -> !each.isServer() && each.isAlive())
        .map(AgentMember::name)
        .sorted()
        .toList();
  }

  boolean hasOtherLiveMembers() {
    return members.stream().anyMatch(each -> each.isAlive() && !each.name().equals(name));
  }

  boolean hasAcls() {
    return flag(settings, "ACLsEnabled");
  }

  /// Returns whether this agent's `default_policy` is `allow`. Newer releases nest the field.
  boolean allowsByDefault() {
    return text(settings, "ACLDefaultPolicy").equals("allow")
        || text(settings.get("ACLResolverSettings"), "ACLDefaultPolicy").equals("allow");
  }

  /// Returns the token that the agent uses for a request without one, or an empty string.
  String defaultToken() throws IOException {
    try {
      String secret = hasAcls() ? text(api.withToken(null).get("acl/token/self"), "SecretID") : "";
      return secret.equals(ConsulAcls.ANONYMOUS_SECRET) ? "" : secret;
    } catch (ConsulException rejected) {
      if (rejected.isRateLimit() || rejected.status() >= HttpURLConnection.HTTP_INTERNAL_ERROR) {
        throw rejected;
      }
      return "";
    }
  }

  /// Returns the `HOST:PORT` of each listener in `HTTPAddrs`, `HTTPSAddrs` or `DNSAddrs`.
  List<String> listeners(String field) {
    return texts(settings, field).stream()
        .filter(each -> each.startsWith("tcp://"))
        .map(each -> each.substring("tcp://".length()))
        .toList();
  }

  /// Returns the addresses of the [#listeners]. A wildcard stands for all addresses of this host, with
  /// loopback first.
  List<InetSocketAddress> reachableAt(String field) throws SocketException {
    var all = new LinkedHashSet<InetSocketAddress>();
    for (String listener : listeners(field)) {
      InetSocketAddress bound = AgentDns.address(listener);
      if (bound.getAddress().isAnyLocalAddress()) {
        all.add(new InetSocketAddress(InetAddress.getLoopbackAddress(), bound.getPort()));
        HostAddresses.current().forEach(ip -> all.add(new InetSocketAddress(ip, bound.getPort())));
      } else {
        all.add(bound);
      }
    }
    return List.copyOf(all);
  }

  boolean listensOnUnixSocket() {
    return Stream.concat(
            texts(settings, "HTTPAddrs").stream(), texts(settings, "HTTPSAddrs").stream())
        .anyMatch(each -> each.startsWith("unix:"));
  }

  /// Returns the ports of DNS, HTTP and HTTPS that are enabled.
  List<Long> clientPorts() {
    return Stream.of("DNSPort", "HTTPPort", "HTTPSPort")
        .map(each -> number(settings, each))
        .filter(port -> port > 0)
        .toList();
  }

  /// Returns whether more than a token decides who may use the API: a certificate, the permissions of a
  /// socket, or `http_config`. A further port with plain HTTP would bypass that.
  boolean guardsApi() {
    return listeners("HTTPAddrs").isEmpty()
        || !texts(settings, "AllowWriteHTTPFrom").isEmpty()
        || !texts(settings, "HTTPBlockEndpoints").isEmpty();
  }

  /// Returns null if the agent stores nothing, as with `-dev`.
  @Nullable Path dataDirectory() {
    String path = text(settings, "DataDir");
    return path.isEmpty() ? null : Path.of(path);
  }
}
