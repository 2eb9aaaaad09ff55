package dev.verdigris.migration;

import dev.verdigris.access.Access;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Policy;
import dev.verdigris.access.Resource;
import dev.verdigris.access.Role;
import dev.verdigris.agent.users.PolicyParser;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.ConsulException;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes what Consul's tokens may do, from their policies, roles and identities. Not thread-safe.
final class ConsulAcls {
  static final String ANONYMOUS_SECRET = "anonymous";

  private static final String MANAGEMENT_POLICY = "00000000-0000-0000-0000-000000000001";

  private final ConsulClient api;
  private final String datacenter;
  private final boolean allowsByDefault;

  private final Map<String, AclPolicy> policiesById = new HashMap<>();
  private final Map<String, AclGrants> rolesById = new HashMap<>();

  ConsulAcls(ConsulClient api, String datacenter, boolean allowsByDefault) {
    this.api = api;
    this.datacenter = datacenter;
    this.allowsByDefault = allowsByDefault;
  }

  /// Returns an instance that reads the policies and roles again.
  ConsulAcls withoutCache() {
    return new ConsulAcls(api, datacenter, allowsByDefault);
  }

  /// Verifies that the agent's token can read everything. Older releases omit what it cannot without
  /// saying so, and an import would take that for a deletion.
  ///
  /// @return null if Consul has no ACLs
  static @Nullable ConsulAcls requireFullView(ConsulAgent consul) throws IOException {
    if (!consul.hasAcls()) {
      return null;
    }
    String advice = "; set CONSUL_HTTP_TOKEN to a management token";
    var acls =
        new ConsulAcls(
            consul.api(),
            consul.datacenter(),
            consul.allowsByDefault() && serversAllowByDefault(consul.api()));
    try {
      AclToken token = AclToken.read(consul.api(), "self");
      var own = new Identity("consul", Role.READ, false, null, acls.policyOf(token));
      for (Resource each : List.of(Resource.KEY, Resource.SERVICE, Resource.NODE, Resource.QUERY)) {
        if (!own.allowsAll(Access.READ, each, "")) {
          throw new MigrationException(
              "the Consul token cannot read every " + each.label() + advice);
        }
      }
      // No release says that it has omitted these queries.
      if (AclToken.read(consul.api(), token.accessor()).isSecretHidden()) {
        throw new MigrationException(
            "the Consul token cannot read the secrets of tokens, or queries without a name"
                + advice);
      }
    } catch (ConsulException | InvalidDefinitionException failure) {
      throw new MigrationException(
          "cannot tell what the Consul token may read: " + failure.getMessage() + advice);
    }
    return acls;
  }

  /// A client's `default_policy` is `allow` if it is unset, whatever the servers enforce.
  private static boolean serversAllowByDefault(ConsulClient api) throws IOException {
    ConsulClient anonymous = api.withToken(ANONYMOUS_SECRET);
    try {
      anonymous.get("operator/raft/configuration");
      anonymous.find("kv/" + UUID.randomUUID());
      return true;
    } catch (ConsulException rejected) {
      if (rejected.status() == HttpURLConnection.HTTP_FORBIDDEN) {
        return false;
      }
      throw rejected;
    }
  }

  /// Returns whether a token is known to read all services and nodes.
  ///
  /// @param secret empty for the anonymous token
  boolean readsWholeCatalog(String secret) throws IOException {
    try {
      AclToken token =
          secret.isEmpty()
              ? AclToken.read(api, Tokens.ANONYMOUS_ACCESSOR)
              : AclToken.read(api.withToken(secret), "self");
      var user = new Identity("consul", Role.READ, false, null, policyOf(token));
      return user.allowsAll(Access.READ, Resource.SERVICE, "")
          && user.allowsAll(Access.READ, Resource.NODE, "");
    } catch (ConsulException | InvalidDefinitionException _) {
      return false;
    }
  }

  /// Returns the rules of a token that apply in this datacenter.
  ///
  /// @throws InvalidDefinitionException if one cannot be translated, because it may be a denial
  Policy policyOf(AclToken token) throws IOException, InvalidDefinitionException {
    if (token.isLegacy()) {
      throw new InvalidDefinitionException("it is a legacy token; give it policies");
    }
    AclGrants grants = token.grants();
    for (String id : token.roles()) {
      grants = grants.and(role(id));
    }
    var rules = new ArrayList<Policy.Rule>();
    addPolicies(grants.policies(), rules);
    addServiceIdentities(grants.services(), rules);
    addNodeIdentities(grants.nodes(), rules);
    addTemplatedPolicies(grants.templates(), rules);
    for (Resource each : allowsByDefault ? List.of(Resource.values()) : List.<Resource>of()) {
      if (rules.stream()
          .noneMatch(rule -> rule.resource() == each && rule.isPrefix() && rule.name().isEmpty())) {
        rules.add(all(each, Access.WRITE));
      }
    }
    try {
      return new Policy(rules);
    } catch (IllegalArgumentException tooLarge) {
      throw new InvalidDefinitionException(String.valueOf(tooLarge.getMessage()));
    }
  }

  private void addPolicies(List<String> ids, List<Policy.Rule> rules)
      throws IOException, InvalidDefinitionException {
    for (String id : ids) {
      if (id.equals(MANAGEMENT_POLICY)) {
        Stream.of(Resource.values()).forEach(each -> rules.add(all(each, Access.WRITE)));
      } else if (appliesHere(policy(id).datacenters())) {
        rules.addAll(parse(policy(id)));
      }
    }
  }

  /// Consul merges the datacenters of equal names, so one that lists some limits one that lists none.
  private void addServiceIdentities(
      List<AclGrants.ServiceIdentity> identities, List<Policy.Rule> rules) {
    var datacenters = new TreeMap<String, List<String>>();
    for (AclGrants.ServiceIdentity identity : identities) {
      datacenters
          .computeIfAbsent(identity.name(), _ -> new ArrayList<>())
          .addAll(identity.datacenters());
    }
    datacenters.forEach((name, listed) -> {
      if (appliesHere(listed)) {
        rules.add(new Policy.Rule(Resource.SERVICE, false, name, Access.WRITE));
        rules.add(all(Resource.SERVICE, Access.READ));
        rules.add(all(Resource.NODE, Access.READ));
      }
    });
  }

  private void addNodeIdentities(List<AclGrants.NodeIdentity> identities, List<Policy.Rule> rules) {
    for (AclGrants.NodeIdentity identity : identities) {
      if (identity.datacenter().equals(datacenter)) {
        rules.add(new Policy.Rule(Resource.NODE, false, identity.name(), Access.WRITE));
        rules.add(all(Resource.SERVICE, Access.READ));
      }
    }
  }

  /// Of those with the same name and variables, Consul uses only the first, whatever its datacenters.
  private void addTemplatedPolicies(
      List<AclGrants.TemplatedPolicy> templates, List<Policy.Rule> rules)
      throws IOException, InvalidDefinitionException {
    var seen = new HashSet<List<Object>>();
    for (AclGrants.TemplatedPolicy template : templates) {
      String name = template.name();
      if (seen.add(List.of(name, template.variables())) && appliesHere(template.datacenters())) {
        String path =
            "acl/templated-policy/preview/" + ConsulClient.encode(name).replace("%2F", "/");
        rules.addAll(parse(AclPolicy.fromJson(api.send("POST", path, template.variables()))));
      }
    }
  }

  private boolean appliesHere(List<String> datacenters) {
    return datacenters.isEmpty() || datacenters.contains(datacenter);
  }

  private static Policy.Rule all(Resource resource, Access access) {
    return new Policy.Rule(resource, true, "", access);
  }

  private static List<Policy.Rule> parse(AclPolicy policy) throws InvalidDefinitionException {
    try {
      return PolicyParser.parse("rules", policy.rules()).rules();
    } catch (InvalidDefinitionException invalid) {
      throw new InvalidDefinitionException(
          "its policy " + policy.name() + " is not supported: " + invalid.getMessage());
    }
  }

  private AclPolicy policy(String id) throws IOException {
    AclPolicy policy = policiesById.get(id);
    if (policy == null) {
      policy = AclPolicy.fromJson(api.get("acl/policy/" + ConsulClient.encode(id)));
      policiesById.put(id, policy);
    }
    return policy;
  }

  private AclGrants role(String id) throws IOException {
    AclGrants role = rolesById.get(id);
    if (role == null) {
      role = AclGrants.fromJson(api.get("acl/role/" + ConsulClient.encode(id)));
      rolesById.put(id, role);
    }
    return role;
  }
}
