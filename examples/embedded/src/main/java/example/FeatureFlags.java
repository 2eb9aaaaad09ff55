package example;

import dev.verdigris.node.LiveQuery;
import dev.verdigris.node.VerdigrisNode;

/// Feature flags that every instance of an application reads from its own node.
final class FeatureFlags {
  static final String SCHEMA =
      "CREATE TABLE IF NOT EXISTS flags (name TEXT NOT NULL PRIMARY KEY, enabled INTEGER NOT NULL)";

  private final VerdigrisNode node;

  FeatureFlags(VerdigrisNode node) {
    this.node = node;
  }

  void set(String name, boolean enabled) {
    node.execute(
        "INSERT INTO flags VALUES (?, ?) ON CONFLICT (name) DO UPDATE SET enabled ="
            + " excluded.enabled",
        name,
        enabled);
  }

  boolean isEnabled(String name) {
    return !node.query("SELECT 1 FROM flags WHERE name = ? AND enabled", name).isEmpty();
  }

  /// Subscribes to the names of the enabled flags.
  LiveQuery watchEnabled() {
    return node.subscribe("SELECT name FROM flags WHERE enabled");
  }
}
