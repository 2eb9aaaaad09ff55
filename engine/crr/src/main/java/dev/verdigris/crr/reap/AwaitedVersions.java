package dev.verdigris.crr.reap;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.versions.VersionVectorTables;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.RangeSet;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// The versions that a node must have before its inserts use the initial causal lengths of a peer.
/// Until then, a key without a clock may belong to a row that has not arrived yet, which an insert
/// with a higher causal length would replace as a whole.
///
/// Each actor has a row in `__vg_state`. Works within the caller's transaction.
final class AwaitedVersions {
  private static final String PREFIX = "awaited:";

  /// The semicolon follows the colon in ASCII.
  private static final String ROWS = " FROM __vg_state WHERE key > 'awaited:' AND key < 'awaited;'";

  private final EngineSql sql;

  AwaitedVersions(EngineSql sql) {
    this.sql = sql;
  }

  /// @param versions none of the sets is empty
  void add(SortedMap<ActorId, RangeSet> versions) {
    versions.forEach((actor, added) -> {
      String bounds =
          load(actor).plus(added).ranges().stream()
              .map(range -> range.first() + " " + range.last())
              .collect(Collectors.joining(" "));
      sql.get("REPLACE INTO __vg_state VALUES (?1, ?2)")
          .bindText(1, PREFIX + actor)
          .bindText(2, bounds)
          .run();
    });
  }

  /// Removes actors up to the first one of which a version is still missing.
  ///
  /// @return whether none is left
  boolean removeArrived() {
    var sites = new Sites(sql);
    var stored = new VersionVectorTables(sql, sites);
    for (Optional<ActorId> next = first(); next.isPresent(); next = first()) {
      ActorId actor = next.get();
      Long site = sites.find(actor);
      if (site == null || !stored.load(site).completeVersions().containsAll(load(actor))) {
        return false;
      }
      sql.get("DELETE FROM __vg_state WHERE key = ?1").bindText(1, PREFIX + actor).run();
    }
    return true;
  }

  void clear() {
    sql.run("DELETE" + ROWS);
  }

  private Optional<ActorId> first() {
    return sql.query("SELECT key" + ROWS + " LIMIT 1").texts().stream()
        .findFirst()
        .map(key -> ActorId.parse(key.substring(PREFIX.length())));
  }

  private RangeSet load(ActorId actor) {
    return sql.state(PREFIX + actor).firstOr(RangeSet.EMPTY, row -> parse(row.requireText(0)));
  }

  private static RangeSet parse(String bounds) {
    return RangeSet.ofBounds(
        Arrays.stream(bounds.split(" ", -1)).mapToLong(Long::parseLong).toArray());
  }
}
