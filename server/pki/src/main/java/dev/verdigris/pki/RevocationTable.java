package dev.verdigris.pki;

import dev.verdigris.net.tls.TlsException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.Store;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Exchanges revocations with the other nodes through a replicated table.
///
/// The table is only a carrier, and need not be trusted: a row counts if the CA has signed it, a
/// node never forgets a revocation, and every node restores a row that was changed or deleted.
/// Thread-safe.
final class RevocationTable {
  private static final String NAME = "verdigris_revocations";
  static final String DEFINITION =
      "CREATE TABLE " + NAME + " (node_id TEXT NOT NULL PRIMARY KEY, crl BLOB);";

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// A longer value is read only up to this length, which makes it invalid.
  private static final int LIST_BYTES_MAX = 2_048;

  private final Store store;
  private final RevocationStore known;

  RevocationTable(Store store, RevocationStore known) {
    this.store = store;
    this.known = known;
  }

  /// Stores the authentic rows that this node did not know.
  ///
  /// @return the rows that [#repair] must write, with null for a row to delete
  synchronized Map<String, byte @Nullable []> receive()
      throws TlsException, GeneralSecurityException {
    Map<String, byte[]> rows = read();
    var repairs = new HashMap<String, byte @Nullable []>();
    for (var each : known.byNode().entrySet()) {
      byte[] expected = each.getValue().getEncoded();
      byte[] found = rows.remove(each.getKey());
      if (found == null
          || (!Arrays.equals(found, expected)
              && known.authenticate(each.getKey(), found).isEmpty())) {
        repairs.put(each.getKey(), expected);
      }
    }
    var received = new ArrayList<X509CRL>();
    rows.forEach(
        (id, list) ->
            known
                .authenticate(id, list)
                .ifPresentOrElse(received::add, () -> repairs.put(id, null)));
    if (!received.isEmpty()) {
      known.add(received);
    }
    return repairs;
  }

  /// Applies the result of [#receive].
  void repair(Map<String, byte @Nullable []> repairs) {
    if (repairs.isEmpty()) {
      return;
    }
    store.transact(
        Deadline.after(TIMEOUT),
        session -> {
          try (Statement delete = session.prepare("DELETE FROM " + NAME + " WHERE node_id = ?");
              Statement upsert =
                  session.prepare(
                      "INSERT INTO "
                          + NAME
                          + " VALUES (?, ?) ON CONFLICT DO UPDATE SET crl = excluded.crl")) {
            repairs.forEach(
                (id, list) ->
                    (list == null ? delete : upsert.bindBlob(2, list)).bindText(1, id).run());
          }
          return true;
        });
  }

  private Map<String, byte[]> read() {
    return store.query(
        Deadline.after(TIMEOUT),
        session -> {
          var rows = new HashMap<String, byte[]>();
          try (Statement select =
              session.prepare(
                  "SELECT node_id, substr(crl, 1, ?) FROM "
                      + NAME
                      + " WHERE length(node_id) = ? LIMIT ?")) {
            select
                .bindLong(1, LIST_BYTES_MAX)
                .bindLong(2, 2 * Signer.ID_BYTES)
                .bindLong(3, 2 * RevocationStore.NODES_MAX);
            while (select.step()) {
              rows.put(
                  String.valueOf(select.columnText(0)),
                  Objects.requireNonNullElse(select.columnBlob(1), new byte[0]));
            }
          }
          return rows;
        });
  }
}
