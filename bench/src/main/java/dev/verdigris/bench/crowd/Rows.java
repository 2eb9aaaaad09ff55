package dev.verdigris.bench.crowd;

import dev.verdigris.discovery.tables.CatalogTables;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SqlValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The transactions of members, as the changes that a store would record for them.
final class Rows {
  static final String TABLE = "writes";
  static final String SCHEMA =
      "CREATE TABLE " + TABLE + " (id INTEGER NOT NULL PRIMARY KEY, body TEXT);";
  static final String SERVICE = "web";
  static final String ADDED_SERVICE = "added";
  static final String CHECK_ID = "service:" + SERVICE;

  private static final SqlValue BODY = SqlValue.of("x".repeat(64));

  private Rows() {}

  static List<Change> insert(long id) {
    var key = PackedKey.pack(List.of(SqlValue.of(id)));
    return List.of(new Change(TABLE, key, "body", BODY, 1, 1, new Seq(0)));
  }

  /// Registers a node with one passing instance. That has no port, so the agent never connects to it.
  static List<Change> register(String node, ActorId actor) {
    var changes = new ArrayList<Change>();
    var nodeRow = new Row(changes, CatalogTables.NODES, key(node), 1, new Seq(0));
    nodeRow.set("address", Crowd.HOST);
    nodeRow.set("meta", "{}");
    nodeRow.set("actor", actor.toString());
    changes.addAll(instance(node, SERVICE, 1));
    return changes;
  }

  /// Registers a passing instance of a service.
  static List<Change> instance(String node, String service, int firstSeq) {
    var changes = new ArrayList<Change>();
    new Row(changes, CatalogTables.SERVICES, key(node, service), 1, new Seq(firstSeq))
        .set("name", service);
    var check =
        new Row(
            changes,
            CatalogTables.CHECKS,
            key(node, "service:" + service),
            1,
            new Seq(firstSeq + 1L));
    check.set("name", service);
    check.set("service_id", service);
    check.set("type", "ttl");
    check.set("status", "passing");
    return changes;
  }

  /// @param count the number of this change of the node's check, from 1
  static List<Change> changeStatus(String node, String status, long atMillis, int count) {
    var changes = new ArrayList<Change>();
    var check = new Row(changes, CatalogTables.CHECKS, key(node, CHECK_ID), count + 1, new Seq(0));
    check.set("status", status);
    check.set("changed_at", SqlValue.of(atMillis));
    return changes;
  }

  private static PackedKey key(String... columns) {
    return PackedKey.pack(Arrays.stream(columns).map(SqlValue::of).toList());
  }

  private record Row(
      List<Change> changes, String table, PackedKey key, int columnVersion, Seq seq) {
    void set(String column, String text) {
      set(column, SqlValue.of(text));
    }

    void set(String column, SqlValue value) {
      changes.add(new Change(table, key, column, value, columnVersion, 1, seq));
    }
  }
}
