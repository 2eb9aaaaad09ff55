package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.numberOrNull;
import static dev.verdigris.admin.JsonFields.objectOrNull;
import static dev.verdigris.admin.JsonFields.required;
import static dev.verdigris.admin.JsonFields.textOrNull;
import static dev.verdigris.admin.JsonFields.textsOrNull;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to [BasicCommand#STATS]. Counters start at zero when the node starts.
///
/// @param writers the sources of the most changes, busiest first; not written if there are none
/// @param recent null from a node of release 0.6.0
/// @param backup null if no backups are scheduled
public record StatsReply(
    long peers,
    MembershipCounters membership,
    Clocks clocks,
    LagReply.Total lag,
    ReplicationCounters.Broadcast broadcast,
    ReplicationCounters.Intake intake,
    ReplicationCounters.Sync sync,
    ReplicationCounters.Transport transport,
    Store store,
    List<WriterReply> writers,
    @Nullable Recent recent,
    ComponentStats.@Nullable Memory memory,
    ComponentStats.@Nullable Backup backup,
    Tombstones tombstones)
    implements AdminReply {
  public static StatsReply fromJson(@Nullable Object json) {
    return new StatsReply(
        number(json, "peers"),
        MembershipCounters.fromJson(required(json, "membership")),
        Clocks.fromJson(required(json, "clocks")),
        LagReply.Total.fromJson(at(json, "lag")),
        ReplicationCounters.Broadcast.fromJson(at(json, "broadcast")),
        ReplicationCounters.Intake.fromJson(at(json, "intake")),
        ReplicationCounters.Sync.fromJson(at(json, "sync")),
        ReplicationCounters.Transport.fromJson(at(json, "transport")),
        Store.fromJson(required(json, "store")),
        JsonFields.list(json, "writers", WriterReply::fromJson),
        objectOrNull(json, "recent", Recent::fromJson),
        objectOrNull(json, "memory", ComponentStats.Memory::fromJson),
        objectOrNull(json, "backup", ComponentStats.Backup::fromJson),
        Tombstones.fromJson(required(json, "deletions")));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("peers", peers);
    json.put("membership", membership);
    json.put("clocks", clocks);
    json.put("lag", lag);
    json.put("broadcast", broadcast);
    json.put("intake", intake);
    json.put("sync", sync);
    json.put("transport", transport);
    json.put("store", store);
    json.putIfPresent("writers", writers.isEmpty() ? null : writers);
    json.putIfPresent("recent", recent);
    json.putIfPresent("memory", memory);
    json.putIfPresent("backup", backup);
    json.put("deletions", tombstones);
  }

  /// The number of peers with wrong clocks, and the state of the local clock.
  ///
  /// @param actors the IDs of those peers; null from a node of release 0.6.0
  public record Clocks(
      long ahead,
      long behind,
      @Nullable List<String> actors,
      boolean isLocalSkewed,
      boolean isLocalUnset)
      implements AdminReply {
    public static Clocks fromJson(@Nullable Object json) {
      return new Clocks(
          number(json, "ahead"),
          number(json, "behind"),
          textsOrNull(json, "actors"),
          flag(json, "ours_wrong"),
          flag(json, "ours_unset"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("ahead", ahead);
      json.put("behind", behind);
      json.putIfPresent("actors", actors);
      json.put("ours_wrong", isLocalSkewed);
      json.put("ours_unset", isLocalUnset);
    }
  }

  public record Store(
      HealthReply.Condition condition,
      long transactions,
      long commitGroups,
      long walBytes,
      long checkpoints,
      long walRestarts,
      long blockedWalRestarts,
      long longReaders,
      long readersReported,
      long readersInterrupted,
      long logPrunedBytes)
      implements AdminReply {
    public static Store fromJson(@Nullable Object json) {
      return new Store(
          HealthReply.Condition.fromJson(json),
          number(json, "transactions"),
          number(json, "commit_groups"),
          number(json, "wal_bytes"),
          number(json, "checkpoints"),
          number(json, "wal_restarts"),
          number(json, "wal_restarts_hindered"),
          number(json, "long_readers"),
          number(json, "readers_reported"),
          number(json, "readers_ended"),
          number(json, "log_pruned_bytes"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      condition.writeTo(json);
      json.put("transactions", transactions);
      json.put("commit_groups", commitGroups);
      json.put("wal_bytes", walBytes);
      json.put("checkpoints", checkpoints);
      json.put("wal_restarts", walRestarts);
      json.put("wal_restarts_hindered", blockedWalRestarts);
      json.put("long_readers", longReaders);
      json.put("readers_reported", readersReported);
      json.put("readers_ended", readersInterrupted);
      json.put("log_pruned_bytes", logPrunedBytes);
    }
  }

  /// How much some counters have risen in the last minutes.
  public record Recent(
      long dropped,
      long leftToSync,
      long membersRejected,
      long otherCluster,
      long pauses,
      long readersInterrupted)
      implements AdminReply {
    public static final Recent ZERO = new Recent(0, 0, 0, 0, 0, 0);

    public Recent minus(Recent earlier) {
      return new Recent(
          dropped - earlier.dropped,
          leftToSync - earlier.leftToSync,
          membersRejected - earlier.membersRejected,
          otherCluster - earlier.otherCluster,
          pauses - earlier.pauses,
          readersInterrupted - earlier.readersInterrupted);
    }

    public static Recent fromJson(@Nullable Object json) {
      return new Recent(
          number(json, "dropped"),
          number(json, "left_to_sync"),
          number(json, "members_refused"),
          number(json, "other_cluster"),
          number(json, "pauses"),
          number(json, "readers_ended"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("dropped", dropped);
      json.put("left_to_sync", leftToSync);
      json.put("members_refused", membersRejected);
      json.put("other_cluster", otherCluster);
      json.put("pauses", pauses);
      json.put("readers_ended", readersInterrupted);
    }
  }

  /// The state of tombstone collection.
  ///
  /// @param remaining null before the first scan
  public record Tombstones(
      @Nullable Long remaining,
      long collected,
      @Nullable Long withoutRetention,
      @Nullable String collectableBefore,
      @Nullable Long retentionSeconds,
      boolean keepsGrowing)
      implements AdminReply {
    public static Tombstones fromJson(@Nullable Object json) {
      return new Tombstones(
          numberOrNull(json, "remembered"),
          number(json, "forgotten"),
          numberOrNull(json, "without_retention"),
          textOrNull(json, "known_before"),
          numberOrNull(json, "retention_seconds"),
          flag(json, "keeps_growing"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("remembered", remaining);
      json.put("forgotten", collected);
      json.put("without_retention", withoutRetention);
      json.put("known_before", collectableBefore);
      json.put("retention_seconds", retentionSeconds);
      json.put("keeps_growing", keepsGrowing);
      // Programs for earlier releases read these fields. Collection waits for no member.
      json.put("has_quorum", true);
      json.put("waits_for", null);
      json.put("waits_for_name", null);
      json.put("waits_why", null);
      json.put("waits_away_seconds", null);
      json.put("pushes_refused", 0);
    }
  }
}
