package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.LagReply;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The admin commands that report which versions of each actor the node has and which are missing.
record SyncOperations(NodeContext node, Supplier<Map<ActorId, String>> nodeNames) {
  void reportState(Replies replies) throws IOException, InterruptedException {
    replies.log("generating the sync state");
    replies.send(syncState(node.actor(), node.inspect(NodeStateMachine::syncState)));
  }

  /// Replies with the total lag, followed by the lag for each actor.
  void reportLag(Replies replies) throws IOException, InterruptedException {
    LagView lag = node.lag();
    replies.send(LagReply.Total.of(lag, node.protocolStats().peers()));
    Map<ActorId, String> names = nodeNames.get();
    for (LagView.OfActor actor : lag.actors()) {
      replies.send(lagOf(actor, names.get(actor.actor())));
    }
  }

  private static LagReply.OfActor lagOf(LagView.OfActor actor, @Nullable String name) {
    return new LagReply.OfActor(
        actor.actor().toUuidString(), actor.versions(), seconds(actor.age()), name);
  }

  private static double seconds(Duration duration) {
    return duration.toMillis() / 1e3;
  }

  private static SyncStateReply syncState(ActorId self, SyncState state) {
    var heads = new LinkedHashMap<String, Long>();
    var need = new LinkedHashMap<String, List<SyncStateReply.Range>>();
    var partialNeed = new LinkedHashMap<String, Map<String, List<SyncStateReply.Range>>>();
    for (Map.Entry<ActorId, ActorVersions> entry : state.actors().entrySet()) {
      String actor = entry.getKey().toUuidString();
      ActorVersions actorVersions = entry.getValue();
      heads.put(actor, actorVersions.head().value());
      if (!actorVersions.gaps().isEmpty()) {
        need.put(actor, ranges(actorVersions.gaps()));
      }
      if (!actorVersions.partials().isEmpty()) {
        var versions = new LinkedHashMap<String, List<SyncStateReply.Range>>();
        actorVersions
            .partials()
            .forEach(
                (version, partial) -> versions.put(version.toString(), ranges(partial.missing())));
        partialNeed.put(actor, versions);
      }
    }
    return new SyncStateReply(self.toUuidString(), heads, need, partialNeed);
  }

  private static List<SyncStateReply.Range> ranges(RangeSet set) {
    return set.ranges().stream()
        .map(range -> new SyncStateReply.Range(range.first(), range.last()))
        .toList();
  }
}
