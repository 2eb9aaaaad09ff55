package dev.verdigris.admin;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The reply to [BasicCommand#SYNC_STATE], in Corrosion's format. The maps are keyed by actor ID.
///
/// @param heads the highest known version of each actor
/// @param need the ranges of missing versions, as JSON
/// @param partialNeed for each incomplete version, the ranges of missing changes, as JSON
public record SyncStateReply(
    String actorId,
    Map<String, Long> heads,
    Map<String, @Nullable Object> need,
    Map<String, @Nullable Object> partialNeed) {
  /// Returns whether the node has all of every version up to the head of each actor.
  public boolean isComplete() {
    return need.isEmpty() && partialNeed.isEmpty();
  }

  public Map<String, @Nullable Object> toJson() {
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("actor_id", actorId);
    json.put("heads", heads);
    json.put("last_cleared_ts", null);
    json.put("need", need);
    json.put("partial_need", partialNeed);
    return json;
  }

  public static SyncStateReply fromJson(@Nullable Object json) {
    var heads = new LinkedHashMap<String, Long>();
    Object encodedHeads = JsonFields.at(json, "heads");
    for (String actor : JsonFields.entries(encodedHeads).keySet()) {
      heads.put(actor, JsonFields.number(encodedHeads, actor));
    }
    return new SyncStateReply(
        JsonFields.text(json, "actor_id"),
        heads,
        JsonFields.entries(JsonFields.at(json, "need")),
        JsonFields.entries(JsonFields.at(json, "partial_need")));
  }
}
