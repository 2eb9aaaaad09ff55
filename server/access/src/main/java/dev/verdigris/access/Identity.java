package dev.verdigris.access;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An authenticated user. Every interface asks this record what the user may do: [#allows] decides
/// about services, nodes and keys, and the methods for tables keep SQL from bypassing it.
///
/// @param name the user's name
/// @param mayRegister whether a user without a policy may register services and checks. An admin
///     always may
/// @param grants the tables to which the user is limited; null if the role applies to all tables
/// @param policy null if the role and the grants also decide about service discovery
public record Identity(
    String name, Role role, boolean mayRegister, @Nullable Grants grants, @Nullable Policy policy) {
  private static final List<String> NODE_TABLES =
      List.of(
          "discovery_nodes", "discovery_services", "discovery_checks", "discovery_deregistrations");

  /// The tables whose rows belong to the node in their first key column.
  public static final List<String> OWNED_TABLES =
      Stream.concat(NODE_TABLES.stream(), Stream.of("consul_services", "consul_checks")).toList();

  private static final List<String> CATALOG_TABLES = NODE_TABLES.subList(0, 3);
  private static final List<String> KV_TABLES = List.of("discovery_kv");

  /// The tables that SQL must not show to a user with a policy.
  private static final Grants DISCOVERY_TABLES =
      new Grants(
          List.of(
              "discovery_*",
              "consul_services",
              "consul_checks",
              "consul_imports",
              "bridge_regions",
              "bridge_gateways",
              "bridge_breakers"),
          List.of());

  /// The tables that SQL may change only if [#mayWriteOwnedRows]. The other tables for regions follow
  /// the role and grants, because a gateway writes them with SQL.
  public static final List<String> CLOSED_TABLES =
      List.of(
          "consul_imports",
          "discovery_queries",
          "discovery_exports",
          "discovery_detail_exports",
          "discovery_interests");

  /// Shows every node, so a policy must allow that.
  private static final String HOSTS_VIEW = "verdigris_hosts";

  /// Stands for the objects that expose the rows of every table.
  private static final String ALL_TABLES = "*";

  public Identity {
    mayRegister = policy == null && (mayRegister || role == Role.ADMIN);
  }

  /// Creates a user without a policy.
  public Identity(String name, Role role, boolean mayRegister, @Nullable Grants grants) {
    this(name, role, mayRegister, grants, null);
  }

  public Identity(String name, Role role) {
    this(name, role, false, null);
  }

  public boolean hasRole(Role needed) {
    return role.includes(needed);
  }

  /// Decides whether the user may access one object.
  public boolean allows(Access access, Resource resource, String object) {
    return policy == null ? roleAllows(access, resource) : policy.allows(access, resource, object);
  }

  /// Decides whether the user may access every object whose name starts with `prefix`.
  public boolean allowsAll(Access access, Resource resource, String prefix) {
    return policy == null
        ? roleAllows(access, resource)
        : policy.allowsAll(access, resource, prefix);
  }

  private boolean roleAllows(Access access, Resource resource) {
    if (access != Access.WRITE) {
      return grants == null || tablesOf(resource).stream().allMatch(grants::mayRead);
    }
    return switch (resource) {
      case SERVICE, NODE, QUERY -> mayRegister;
      case KEY -> hasRole(Role.WRITE) && mayWriteTable(KV_TABLES.getFirst());
      case AGENT -> hasRole(Role.ADMIN);
    };
  }

  private static List<String> tablesOf(Resource resource) {
    return resource == Resource.KEY ? KV_TABLES : CATALOG_TABLES;
  }

  /// Names the permission that the user lacks after [#allows] has returned false.
  public String describeRefusal(Access access, Resource resource, String object) {
    String user = "the user " + name;
    if (policy != null) {
      return "%s lacks permission '%s:%s' on \"%s\""
          .formatted(user, resource.label(), access.label(), object);
    } else if (access != Access.WRITE) {
      return user
          + " has no grant to read "
          + String.join(
              ", ", tablesOf(resource).stream().filter(each -> !mayReadTable(each)).toList());
    }
    return user
        + switch (resource) {
          case SERVICE, NODE, QUERY -> " needs a policy, register = true, or the role admin";
          case KEY ->
              hasRole(Role.WRITE)
                  ? " has no grant to write " + KV_TABLES.getFirst()
                  : " needs the role write";
          case AGENT -> " needs the role admin";
        };
  }

  /// Returns whether there is any table that [#mayReadTable] or [#mayWriteTable] rejects.
  public boolean isLimitedToTables() {
    return grants != null || policy != null;
  }

  /// @param table a name, or `*` for the objects that expose every table
  public boolean mayReadTable(String table) {
    return !isHiddenByPolicy(table) && (grants == null || grants.mayRead(table));
  }

  /// Returns whether a table is within the user's limits. Writing also needs the role.
  public boolean mayWriteTable(String table) {
    return !isHiddenByPolicy(table) && (grants == null || grants.mayWrite(table));
  }

  private boolean isHiddenByPolicy(String table) {
    if (policy != null && table.equalsIgnoreCase(HOSTS_VIEW)) {
      return !policy.allowsAll(Access.READ, Resource.NODE, "");
    }
    return policy != null && (table.equals(ALL_TABLES) || DISCOVERY_TABLES.mayRead(table));
  }

  /// Returns whether SQL may change the rows of [#OWNED_TABLES] that a running or failed agent owns.
  public boolean mayWriteOwnedRows() {
    return allowsAll(Access.WRITE, Resource.SERVICE, "")
        && allowsAll(Access.WRITE, Resource.NODE, "");
  }

  /// Returns why the user can redirect or withdraw the traffic of every service, or null.
  public @Nullable String influenceOnAllServices() {
    if (policy != null) {
      return Stream.of(Resource.SERVICE, Resource.NODE)
          .filter(each -> allowsAll(Access.WRITE, each, ""))
          .map(each -> "its policy writes every " + each.label())
          .findFirst()
          .orElse(null);
    } else if (mayRegister) {
      return hasRole(Role.ADMIN) ? "it is an admin" : "it may register without a policy";
    }
    return hasRole(Role.WRITE) && OWNED_TABLES.stream().anyMatch(this::mayWriteTable)
        ? "it can add external instances with SQL"
        : null;
  }
}
