package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.SyncStateReply;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.RangeSet;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.sync.LagView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The admin commands that report which versions of each actor the node has and which are missing.
record SyncOperations(NodeContext node, Supplier<Map<ActorId, String>> nodeNames) {
  void reportState(Replies replies) throws IOException, InterruptedException {
    replies.log("generating the sync state");
    replies.json(syncState(node.actor(), node.inspect(NodeStateMachine::syncState)).toJson());
  }

  /// Replies with the total lag, followed by the lag for each actor.
  void reportLag(Replies replies) throws IOException, InterruptedException {
    LagView lag = node.lag();
    replies.json(lag(lag, node.protocolStats().peers()));
    Map<ActorId, String> names = nodeNames.get();
    for (LagView.OfActor actor : lag.actors()) {
      replies.json(ClusterOperations.named(lagOf(actor), names.get(actor.actor())));
    }
  }

  /// @param peers the number of peers; with none, the node cannot know which versions it is missing
  static Map<String, Object> lag(LagView lag, int peers) {
    var json = new LinkedHashMap<String, Object>();
    json.put("versions", lag.versions());
    json.put("seconds", seconds(lag.age()));
    json.put("actors", lag.actors().size());
    json.put("peers", peers);
    return json;
  }

  private static Map<String, Object> lagOf(LagView.OfActor actor) {
    var json = new LinkedHashMap<String, Object>();
    json.put("actor_id", actor.actor().toUuidString());
    json.put("versions", actor.versions());
    json.put("seconds", seconds(actor.age()));
    return json;
  }

  private static double seconds(Duration duration) {
    return duration.toMillis() / 1e3;
  }

  private static SyncStateReply syncState(ActorId self, SyncState state) {
    var heads = new LinkedHashMap<String, Long>();
    var need = new LinkedHashMap<String, @Nullable Object>();
    var partialNeed = new LinkedHashMap<String, @Nullable Object>();
    for (Map.Entry<ActorId, ActorVersions> entry : state.actors().entrySet()) {
      String actor = entry.getKey().toUuidString();
      ActorVersions actorVersions = entry.getValue();
      heads.put(actor, actorVersions.head().value());
      if (!actorVersions.gaps().isEmpty()) {
        need.put(actor, ranges(actorVersions.gaps()));
      }
      if (!actorVersions.partials().isEmpty()) {
        var versions = new LinkedHashMap<String, Object>();
        actorVersions
            .partials()
            .forEach(
                (version, partial) -> versions.put(version.toString(), ranges(partial.missing())));
        partialNeed.put(actor, versions);
      }
    }
    return new SyncStateReply(self.toUuidString(), heads, need, partialNeed);
  }

  private static List<Map<String, Long>> ranges(RangeSet set) {
    var ranges = new ArrayList<Map<String, Long>>();
    for (RangeSet.Range range : set.ranges()) {
      ranges.add(new TreeMap<>(Map.of("start", range.first(), "end", range.last())));
    }
    return ranges;
  }
}
