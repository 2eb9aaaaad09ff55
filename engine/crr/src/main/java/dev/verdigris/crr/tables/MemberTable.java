package dev.verdigris.crr.tables;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.sqlite.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Persists the last known cluster members and the cluster ID.
public final class MemberTable {
  private final EngineSql sql;

  public MemberTable(EngineSql sql) {
    this.sql = sql;
  }

  /// Returns the stored [ClusterId#value], or 0 if none was set.
  public int clusterId() {
    return sql.state("cluster_id")
        .firstOr(ClusterId.DEFAULT.value(), row -> (int) row.columnLong(0));
  }

  public void setClusterId(int id) {
    sql.get("INSERT OR REPLACE INTO __vg_state VALUES ('cluster_id', ?1)").bindLong(1, id).run();
  }

  public void replace(List<PersistedMember> members) {
    sql.run("DELETE FROM __vg_member");
    Statement insert =
        sql.get("INSERT OR REPLACE INTO __vg_member VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)");
    for (PersistedMember member : members) {
      MemberUpdate update = member.update();
      Identity identity = update.member();
      insert
          .bindBlob(1, identity.actor().toBytes())
          .bindBlob(2, identity.address().ip())
          .bindLong(3, identity.address().port())
          .bindLong(4, identity.generation().ntp64())
          .bindLong(5, identity.cluster().packed())
          .bindLong(6, update.incarnation())
          .bindText(7, update.liveness().name());
      Duration rttMin = member.rttMin();
      (rttMin == null ? insert.bindNull(8) : insert.bindLong(8, rttMin.toNanos())).run();
    }
  }

  public List<PersistedMember> load() {
    Statement rows =
        sql.get(
            "SELECT actor, ip, port, birth, cluster, incarnation, liveness, "
                + "rtt_min_nanos FROM __vg_member ORDER BY actor");
    var members = new ArrayList<PersistedMember>();
    while (rows.step()) {
      var address = NodeAddress.of(rows.requireBlob(1), (int) rows.columnLong(2));
      var identity =
          new Identity(
              ActorId.ofBytes(rows.requireBlob(0)),
              address,
              new Timestamp(rows.columnLong(3)),
              ClusterId.ofPacked(rows.columnLong(4)));
      var liveness = Liveness.valueOf(rows.requireText(6));
      Duration rttMin = rows.columnIsNull(7) ? null : Duration.ofNanos(rows.columnLong(7));
      members.add(
          new PersistedMember(new MemberUpdate(identity, rows.columnLong(5), liveness), rttMin));
    }
    rows.reset();
    return members;
  }
}
