package dev.verdigris.migration;

import dev.verdigris.access.TokenHash;
import dev.verdigris.client.Statement;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One kind of data that belongs to the whole cluster, as it was read from Consul. Its items have
/// names, and two items are equal if their hashes are.
interface Dataset {
  /// Receives the outcome of each change.
  interface Outcomes {
    /// @param hash what both sides now have; null if the item is deleted
    void copied(String name, @Nullable String hash);

    /// Runs a change of keys, and records them in the same transaction.
    ///
    /// @param hashes by key; empty for a deleted one
    /// @param replaced those of the keys that had another value
    void commit(Statement change, Map<String, String> hashes, Collection<String> replaced);

    void conflicted(String name, String reason);
  }

  /// Returns the singular noun for an item. It is stored in `consul_imports`.
  String kind();

  /// Returns the hashes of the items in Consul that can be imported, by name.
  Map<String, String> inConsul();

  /// Returns why each other item cannot be imported, by name.
  Map<String, String> unsupported();

  Map<String, String> readNode(LocalNode node) throws IOException;

  /// Makes some items of the node equal to Consul's.
  void apply(LocalNode node, ImportPlan plan, Outcomes outcomes) throws IOException;

  /// Returns the hash of an item in a canonical form.
  static String hash(String canonical) {
    return TokenHash.of(canonical).hex().substring(0, 16);
  }
}
