package dev.verdigris.access;

import java.util.Locale;

/// A change to services or keys that a client has requested from this node.
///
/// @param atMillis the Unix time at which the request succeeded
/// @param client an IP address, or `admin-socket`
public record AuditEvent(
    long atMillis, String user, String client, Action action, Target target, String detail) {

  /// What a client has done. The names are stored.
  public enum Action {
    REGISTER("registered"),
    DEREGISTER("deregistered"),
    REGISTER_CHECK("registered the check"),
    DEREGISTER_CHECK("deregistered the check"),
    MAINTENANCE_ON("began maintenance of"),
    MAINTENANCE_OFF("ended maintenance of"),
    REMOVE_NODE("removed"),
    LEAVE("withdrew and stopped"),
    DELETE_KEYS("deleted"),
    RECOVER_KEYS("recovered"),
    EDIT_CATALOG("used SQL on"),
    /// Stands for the requests that [AuditLog] omits.
    EXCEED_LIMIT("exceeded the limit on recorded requests for");

    private final String verb;

    Action(String verb) {
      this.verb = verb;
    }

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// What a request has changed. A part that does not apply is empty.
  ///
  /// @param name the ID of an instance or check, a table, a key, or a prefix of keys followed by `*`
  public record Target(String service, String node, String name) {

    public static Target ofNode(String node) {
      return new Target("", node, "");
    }

    public static Target named(String name) {
      return new Target("", "", name);
    }

    private String describe() {
      if (node.isEmpty()) {
        return name;
      }
      return name.isEmpty() ? "the node " + node : name + " on " + node;
    }
  }

  public String describe() {
    String sentence = user + " from " + client + " " + action.verb + " " + target.describe();
    return detail.isEmpty() ? sentence : sentence + ": " + detail;
  }

  /// A user must be allowed to read everything that the event may name.
  public boolean isVisibleTo(Identity reader) {
    if (action == Action.DELETE_KEYS || action == Action.RECOVER_KEYS) {
      return reader.allowsAll(Access.READ, Resource.KEY, "");
    }
    return mayRead(reader, Resource.NODE, target.node)
        && (target.name.isEmpty() || mayRead(reader, Resource.SERVICE, target.service));
  }

  private static boolean mayRead(Identity reader, Resource resource, String name) {
    return name.isEmpty()
        ? reader.allowsAll(Access.READ, resource, "")
        : reader.allows(Access.READ, resource, name);
  }
}
