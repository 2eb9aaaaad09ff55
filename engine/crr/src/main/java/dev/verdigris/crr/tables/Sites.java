package dev.verdigris.crr.tables;

import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Maps actor IDs to the small ordinals that represent them within one database.
///
/// A committed ordinal never changes its meaning, so it can be cached. The cache must be cleared
/// after a rollback, which may have undone an assignment.
public final class Sites {
  /// The ordinal of the actor that owns this database.
  public static final long OWN = 0;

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
    Statement row = sql.get("SELECT site_id FROM __vg_site WHERE ordinal = ?1");
    try {
      row.bindLong(1, ordinal).step();
      return cache(ordinal, ActorId.ofBytes(Objects.requireNonNull(row.columnBlob(0))));
    } finally {
      row.reset();
    }
  }

  /// Returns the actor's ordinal, or null if it has none yet.
  public @Nullable Long find(ActorId actor) {
    Long cached = ordinals.get(actor);
    if (cached != null) {
      return cached;
    }
    Statement row = sql.get("SELECT ordinal FROM __vg_site WHERE site_id = ?1");
    try {
      if (!row.bindBlob(1, actor.toBytes()).step()) {
        return null;
      }
      long ordinal = row.columnLong(0);
      cache(ordinal, actor);
      return ordinal;
    } finally {
      row.reset();
    }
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
    actors.put(ordinal, actor);
    ordinals.put(actor, ordinal);
    return actor;
  }
}
