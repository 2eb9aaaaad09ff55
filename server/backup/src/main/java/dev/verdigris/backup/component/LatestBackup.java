package dev.verdigris.backup.component;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import dev.verdigris.admin.JsonFields;
import dev.verdigris.json.JsonText;
import dev.verdigris.json.JsonTrees;
import dev.verdigris.store.database.ProtectedRecords;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A recent scheduled backup of any node. The cluster shares one such record, so that every node
/// can tell whether backups are made.
///
/// @param interval that of the node's schedule
public record LatestBackup(String node, Instant madeAt, Duration interval) implements AdminReply {
  private static final String SPACE = "backups";
  private static final String NAME = "latest";

  /// The record is replaced at most this often, however many nodes make backups.
  private static final Duration RESOLUTION = Duration.ofHours(1);

  /// Returns whether two backups in a row are missing.
  public boolean isOverdue(Instant now) {
    return Duration.between(madeAt, now).minus(RESOLUTION).dividedBy(2).compareTo(interval) > 0;
  }

  static Optional<LatestBackup> read(ProtectedRecords records) {
    try {
      return Optional.ofNullable(records.read(SPACE).get(NAME))
          .map(JsonText::parse)
          .map(LatestBackup::fromJson);
    } catch (IllegalArgumentException | DateTimeException _) {
      return Optional.empty(); // The next backup replaces it.
    }
  }

  /// Replaces the cluster's record if that is older, or is dated in the future by a wrong clock.
  void publish(ProtectedRecords records, Instant now) {
    Instant known = read(records).map(LatestBackup::madeAt).orElse(Instant.EPOCH);
    if (known.isBefore(madeAt.minus(RESOLUTION)) || known.isAfter(now.plus(RESOLUTION))) {
      records.update(SPACE, all -> all.put(NAME, JsonTrees.toText(toJson())));
    }
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("interval_secs", interval.toSeconds());
    json.put("made_at", madeAt.toString());
    json.put("node", node);
  }

  public static LatestBackup fromJson(@Nullable Object json) {
    return new LatestBackup(
        JsonFields.text(json, "node"),
        Instant.parse(JsonFields.text(json, "made_at")),
        Duration.ofSeconds(JsonFields.number(json, "interval_secs")));
  }
}
