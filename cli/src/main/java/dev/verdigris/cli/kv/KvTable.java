package dev.verdigris.cli.kv;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.discovery.consulapi.kv.KvStore;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.tables.KvWrites;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The KV table of a node. Writes have the same effect as those of the Consul API.
record KvTable(VerdigrisClient client) {
  /// The byte is greater than every byte of UTF-8.
  private static final String WITH_PREFIX =
      " FROM discovery_kv WHERE key BETWEEN ?1 AND ?1 || x'ff'";

  private static final String WITH_KEY = " FROM discovery_kv WHERE key = ?1";
  private static final String SELECT = "SELECT key, hex(value), CAST(flags AS INTEGER)";

  Optional<KvEntry> get(String key) {
    var found = new ArrayList<KvEntry>();
    query(SELECT + WITH_KEY, key, row -> found.add(entry(row)));
    return found.stream().findFirst();
  }

  void forEachEntry(String prefix, Consumer<KvEntry> action) {
    query(SELECT + WITH_PREFIX + " ORDER BY key", prefix, row -> action.accept(entry(row)));
  }

  void forEachKey(String prefix, Consumer<String> action) {
    query(
        "SELECT key" + WITH_PREFIX + " ORDER BY key",
        prefix,
        row -> action.accept(String.valueOf(row.getFirst())));
  }

  /// Writes entries with distinct keys in one transaction.
  void put(List<KvEntry> entries) {
    requireCapacity(entries);
    transact(
        entries.stream()
            .map(each ->
                Statement.of(
                    KvWrites.PUT_HEX,
                    each.key(),
                    HexFormat.of().formatHex(each.value()),
                    each.flags()))
            .toList());
  }

  private void requireCapacity(List<KvEntry> entries) {
    query(
        """
        SELECT count(*) + (SELECT count(*) FROM discovery_kv) FROM json_each(?) AS given
        WHERE given.value NOT IN (SELECT key FROM discovery_kv) HAVING count(*) > 0
        """,
        Json.write(entries.stream().map(KvEntry::key).toList()),
        row -> {
          if (row.getFirst() instanceof Long total && total > KvStore.KEYS_MAX) {
            throw new CommandFailedException(
                "this would exceed the limit of " + KvStore.KEYS_MAX + " keys; delete some");
          }
        });
  }

  /// Returns the number of deleted keys. An absent key gets a tombstone too, because an earlier put may
  /// still be on its way.
  long delete(String key) {
    return 1
        - transact(
                List.of(
                    Statement.of(KvWrites.INSERT_IF_ABSENT, key),
                    Statement.of(KvWrites.DELETE_KEY, key)))
            .getFirst();
  }

  long deletePrefix(String prefix) {
    return transact(List.of(Statement.of(KvWrites.DELETE_PREFIX, prefix))).getFirst();
  }

  private static KvEntry entry(List<@Nullable Object> row) {
    return new KvEntry(
        String.valueOf(row.get(0)),
        HexFormat.of().parseHex(String.valueOf(row.get(1))),
        row.get(2) instanceof Long flags ? flags : 0);
  }

  /// A node that is still catching up must not return a partial export.
  private void query(String sql, String parameter, RowSink sink) {
    try {
      client.requiringReadyNode().query(Statement.of(sql, parameter), null, sink);
    } catch (ClientException rejection) {
      throw explain(rejection);
    }
  }

  /// Returns the number of rows that each statement has changed.
  private List<Long> transact(List<Statement> statements) {
    try {
      return client.transact(statements, null).rowsAffected();
    } catch (ClientException rejection) {
      throw explain(rejection);
    }
  }

  private static RuntimeException explain(ClientException rejection) {
    return String.valueOf(rejection.getMessage()).contains("no such table")
        ? new CommandFailedException(
            "service discovery is not enabled; add [discovery] to the configuration and restart the"
                + " node")
        : rejection;
  }
}
