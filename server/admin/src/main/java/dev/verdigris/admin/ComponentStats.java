package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.flagOrNull;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.textOrNull;
import static dev.verdigris.admin.JsonFields.texts;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A section that a component adds to a [StatsReply].
public sealed interface ComponentStats extends AdminReply {

  /// The state of the memory plan.
  ///
  /// @param mismatches the reasons why the node may exceed its limit
  record Memory(List<MemoryUseReply> uses, List<String> mismatches) implements ComponentStats {
    public static Memory fromJson(@Nullable Object json) {
      return new Memory(list(json, "uses", MemoryUseReply::fromJson), texts(json, "mismatches"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("uses", uses);
      json.put("mismatches", mismatches);
    }
  }

  /// The state of the backup schedule. Times are in ISO 8601.
  ///
  /// @param isWaiting whether the node must catch up first; null from a node of release 0.5.0
  /// @param isDefaultFolder null from a node of release 0.6.0
  record Backup(
      long succeeded,
      long failed,
      @Nullable String latest,
      @Nullable String succeededAt,
      @Nullable String failedAt,
      @Nullable String failure,
      @Nullable String nextAt,
      @Nullable Boolean isWaiting,
      @Nullable String retentionFailure,
      @Nullable Boolean isDefaultFolder)
      implements ComponentStats {
    public static Backup fromJson(@Nullable Object json) {
      return new Backup(
          number(json, "made"),
          number(json, "failed"),
          textOrNull(json, "latest"),
          textOrNull(json, "made_at"),
          textOrNull(json, "failed_at"),
          textOrNull(json, "failed_reason"),
          textOrNull(json, "next_at"),
          flagOrNull(json, "waiting"),
          textOrNull(json, "retention_failed_reason"),
          flagOrNull(json, "default_folder"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("made", succeeded);
      json.put("failed", failed);
      json.put("latest", latest);
      json.put("made_at", succeededAt);
      json.put("failed_at", failedAt);
      json.put("failed_reason", failure);
      json.put("next_at", nextAt);
      json.put("waiting", isWaiting);
      json.put("retention_failed_reason", retentionFailure);
      json.putIfPresent("default_folder", isDefaultFolder);
    }
  }
}
