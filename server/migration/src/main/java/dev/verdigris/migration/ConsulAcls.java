package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.objects;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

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

  /// Replaces a secret in the responses to a token without `acl = "write"`.
  static final String HIDDEN_SECRET = "<hidden>";

  private static final String MANAGEMENT_POLICY = "00000000-0000-0000-0000-000000000001";

  private final ConsulClient api;
  private final String datacenter;
  private final boolean allowsByDefault;

  /// The policies and roles that have been read, by path.
  private final Map<String, Map<String, @Nullable Object>> linked = new HashMap<>();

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
      Object token = consul.api().get("acl/token/self");
      var own = new Identity("consul", Role.READ, false, null, acls.policyOf(token));
      for (Resource each : List.of(Resource.KEY, Resource.SERVICE, Resource.NODE, Resource.QUERY)) {
        if (!own.allowsAll(Access.READ, each, "")) {
          throw new MigrationException(
              "the Consul token cannot read every " + each.label() + advice);
        }
      }
      // No release says that it has omitted these queries.
      Object listed =
          consul.api().get("acl/token/" + ConsulClient.encode(text(token, "AccessorID")));
      if (text(listed, "SecretID").equals(HIDDEN_SECRET)) {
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
      Object token =
          secret.isEmpty()
              ? api.get("acl/token/" + Tokens.ANONYMOUS_ACCESSOR)
              : api.withToken(secret).get("acl/token/self");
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
  Policy policyOf(@Nullable Object token) throws IOException, InvalidDefinitionException {
    if (flag(token, "Legacy") || !text(token, "Rules").isEmpty()) {
      throw new InvalidDefinitionException("it is a legacy token; give it policies");
    }
    var holders = new ArrayList<Map<String, @Nullable Object>>();
    holders.add(entries(token));
    for (Map<?, ?> role : objects(at(token, "Roles"))) {
      holders.add(read("acl/role/", role));
    }
    var rules = new ArrayList<Policy.Rule>();
    addPolicies(collect(holders, "Policies"), rules);
    addServiceIdentities(collect(holders, "ServiceIdentities"), rules);
    addNodeIdentities(collect(holders, "NodeIdentities"), rules);
    addTemplatedPolicies(collect(holders, "TemplatedPolicies"), rules);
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

  /// Concatenates a list of the token and of each of its roles.
  private static List<Map<?, ?>> collect(
      List<Map<String, @Nullable Object>> holders, String field) {
    var all = new ArrayList<Map<?, ?>>();
    holders.forEach(each -> all.addAll(objects(each.get(field))));
    return all;
  }

  private void addPolicies(List<Map<?, ?>> links, List<Policy.Rule> rules)
      throws IOException, InvalidDefinitionException {
    for (Map<?, ?> link : links) {
      if (text(link, "ID").equals(MANAGEMENT_POLICY)) {
        Stream.of(Resource.values()).forEach(each -> rules.add(all(each, Access.WRITE)));
      } else if (appliesHere(read("acl/policy/", link))) {
        rules.addAll(parse(read("acl/policy/", link)));
      }
    }
  }

  /// Consul merges the datacenters of equal names, so one that lists some limits one that lists none.
  private void addServiceIdentities(List<Map<?, ?>> identities, List<Policy.Rule> rules) {
    var datacenters = new TreeMap<String, List<String>>();
    for (Map<?, ?> identity : identities) {
      datacenters
          .computeIfAbsent(text(identity, "ServiceName"), _ -> new ArrayList<>())
          .addAll(texts(identity, "Datacenters"));
    }
    datacenters.forEach(
        (name, listed) -> {
          if (listed.isEmpty() || listed.contains(datacenter)) {
            rules.add(new Policy.Rule(Resource.SERVICE, false, name, Access.WRITE));
            rules.add(all(Resource.SERVICE, Access.READ));
            rules.add(all(Resource.NODE, Access.READ));
          }
        });
  }

  private void addNodeIdentities(List<Map<?, ?>> identities, List<Policy.Rule> rules) {
    for (Map<?, ?> identity : identities) {
      if (text(identity, "Datacenter").equals(datacenter)) {
        rules.add(new Policy.Rule(Resource.NODE, false, text(identity, "NodeName"), Access.WRITE));
        rules.add(all(Resource.SERVICE, Access.READ));
      }
    }
  }

  /// Of those with the same name and variables, Consul uses only the first, whatever its datacenters.
  private void addTemplatedPolicies(List<Map<?, ?>> templates, List<Policy.Rule> rules)
      throws IOException, InvalidDefinitionException {
    var seen = new HashSet<List<Object>>();
    for (Map<?, ?> template : templates) {
      String name = text(template, "TemplateName");
      Map<String, @Nullable Object> variables = entries(template.get("TemplateVariables"));
      if (seen.add(List.of(name, variables)) && appliesHere(template)) {
        String path =
            "acl/templated-policy/preview/" + ConsulClient.encode(name).replace("%2F", "/");
        rules.addAll(parse(api.send("POST", path, variables)));
      }
    }
  }

  private boolean appliesHere(@Nullable Object json) {
    List<String> datacenters = texts(json, "Datacenters");
    return datacenters.isEmpty() || datacenters.contains(datacenter);
  }

  private static Policy.Rule all(Resource resource, Access access) {
    return new Policy.Rule(resource, true, "", access);
  }

  private static List<Policy.Rule> parse(@Nullable Object policy)
      throws InvalidDefinitionException {
    try {
      return PolicyParser.parse("rules", text(policy, "Rules")).rules();
    } catch (InvalidDefinitionException invalid) {
      throw new InvalidDefinitionException(
          "its policy " + text(policy, "Name") + " is not supported: " + invalid.getMessage());
    }
  }

  private Map<String, @Nullable Object> read(String prefix, Map<?, ?> link) throws IOException {
    String path = prefix + ConsulClient.encode(text(link, "ID"));
    Map<String, @Nullable Object> found = linked.get(path);
    if (found == null) {
      found = entries(api.get(path));
      linked.put(path, found);
    }
    return found;
  }
}
