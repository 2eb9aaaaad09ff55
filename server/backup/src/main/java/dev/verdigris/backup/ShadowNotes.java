package dev.verdigris.backup;

import dev.verdigris.crr.types.HiddenSchemaStats;
import java.util.ArrayList;
import java.util.List;

/// Tells the operator which data of a restored database its schema does not show.
final class ShadowNotes {
  /// The tables of service discovery, which a node creates itself if it needs them.
  private static final String DISCOVERY_PREFIX = "discovery_";

  private ShadowNotes() {}

  static List<String> of(HiddenSchemaStats stats) {
    var notes = new ArrayList<String>();
    for (HiddenSchemaStats.Absent absent : stats.absent()) {
      if (absent.table().startsWith(DISCOVERY_PREFIX)) {
        continue;
      }
      if (!absent.isPresent() && absent.rows() > 0) {
        String otherKey =
            stats.tables().contains(absent.table())
                ? " with a primary key of " + absent.keyColumns() + " columns"
                : "";
        notes.add(
            "table %s awaits a schema file%s: its %,d rows are restored, and appear on each node that defines it"
                .formatted(absent.table(), otherKey, absent.rows()));
      } else if (absent.isPresent() && absent.cells() > 0) {
        notes.add(
            "table %s awaits a schema file with the columns (%s): their values are restored, and appear on each node that defines them"
                .formatted(absent.table(), String.join(", ", absent.columns())));
      }
    }
    stats
        .parked()
        .forEach((reason, count) ->
            notes.add(
                "%,d transactions are restored, but stay parked until the schema fits them: %s"
                    .formatted(count, reason)));
    return notes;
  }
}
