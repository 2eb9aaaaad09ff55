package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.map;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The reply to [BasicCommand#SYNC_STATE], in Corrosion's format. The maps are keyed by actor
/// ID.
///
/// @param heads the highest known version of each actor
/// @param need the ranges of missing versions
/// @param partialNeed for each incomplete version, the ranges of missing changes
public record SyncStateReply(
    String actorId,
    Map<String, Long> heads,
    Map<String, List<Range>> need,
    Map<String, Map<String, List<Range>>> partialNeed)
    implements AdminReply {
  /// Returns whether the node has all of every version up to the head of each actor.
  public boolean isComplete() {
    return need.isEmpty() && partialNeed.isEmpty();
  }

  public static SyncStateReply fromJson(@Nullable Object json) {
    return new SyncStateReply(
        text(json, "actor_id"),
        map(json, "heads", JsonFields::number),
        ranges(json, "need"),
        map(json, "partial_need", SyncStateReply::ranges));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("actor_id", actorId);
    json.put("heads", heads);
    json.put("last_cleared_ts", null);
    json.put("need", need);
    json.put("partial_need", partialNeed);
  }

  /// A range that includes both ends.
  public record Range(long start, long end) implements AdminReply {
    public static Range fromJson(@Nullable Object json) {
      return new Range(number(json, "start"), number(json, "end"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("end", end);
      json.put("start", start);
    }
  }

  private static Map<String, List<Range>> ranges(@Nullable Object json, String key) {
    return map(json, key, (object, name) -> list(object, name, Range::fromJson));
  }
}
