package dev.verdigris.crr.tables;

import dev.verdigris.model.ActorId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Maps actor IDs to the small ordinals that represent them within one database.
///
/// A committed ordinal never changes its meaning, so it can be cached. The cache must be cleared
/// after a rollback, which may have undone an assignment.
public final class Sites {
  /// The ordinal of the actor that owns this database.
  public static final long OWN = 0;

  /// At this many actors, the cache is cleared.
  private static final int CACHED_MAX = 1_024;

  private final EngineSql sql;
  private final Map<Long, ActorId> actors = new HashMap<>();
  private final Map<ActorId, Long> ordinals = new HashMap<>();

  public Sites(EngineSql sql) {
    this.sql = sql;
  }

  /// Returns the actor with this ordinal.
  ///
  /// @throws IllegalStateException if there is none
  public ActorId actor(long ordinal) {
    ActorId cached = actors.get(ordinal);
    if (cached != null) {
      return cached;
    }
    return sql.query("SELECT site_id FROM __vg_site WHERE ordinal = ?1", ordinal)
        .one(row -> cache(ordinal, ActorId.ofBytes(row.requireBlob(0))));
  }

  /// Returns the actor's ordinal, or null if it has none yet.
  public @Nullable Long find(ActorId actor) {
    Long cached = ordinals.get(actor);
    if (cached != null) {
      return cached;
    }
    Long ordinal =
        sql.query("SELECT ordinal FROM __vg_site WHERE site_id = ?1", actor.toBytes())
            .first(row -> row.columnLong(0));
    if (ordinal != null) {
      cache(ordinal, actor);
    }
    return ordinal;
  }

  /// Returns the actor's ordinal, assigning one if necessary.
  public long ordinal(ActorId actor) {
    Long cached = find(actor);
    if (cached != null) {
      return cached;
    }
    sql.get("INSERT INTO __vg_site(site_id) VALUES (?1)").bindBlob(1, actor.toBytes()).run();
    long ordinal = sql.connection().lastInsertRowid();
    cache(ordinal, actor);
    return ordinal;
  }

  public void clearCache() {
    actors.clear();
    ordinals.clear();
  }

  private ActorId cache(long ordinal, ActorId actor) {
    if (actors.size() >= CACHED_MAX) {
      clearCache();
    }
    actors.put(ordinal, actor);
    ordinals.put(actor, ordinal);
    return actor;
  }
}
