package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.admin.VersionCheckReply;
import dev.verdigris.admin.VersionStateReply;
import dev.verdigris.crr.types.ParkedVersion;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.VersionRange;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.protocol.Need;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.Replication;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The admin commands for version vectors: comparing those in memory with those in the database,
/// and inspecting or merging a single version.
record VersionOperations(NodeContext node, Replication store) {
  /// The maximum number of times that the comparison is repeated because version vectors changed
  /// during it.
  private static final int RETRIES_MAX = 20;

  void describe(ActorId actor, DbVersion version, Replies replies)
      throws IOException, InterruptedException {
    replies.json(state(versionsInMemory(actor), actor, version));
  }

  /// The version vectors in memory and in the database, and the actors for which they differ.
  private record Comparison(
      SortedMap<ActorId, ActorVersions> inMemory,
      SortedMap<ActorId, ActorVersions> readChunks,
      List<ActorId> different) {}

  private Comparison compare() throws InterruptedException {
    SortedMap<ActorId, ActorVersions> stored = store.storedVersionVector();
    var different = new ArrayList<ActorId>();
    for (int attempt = 0; ; attempt++) {
      SortedMap<ActorId, ActorVersions> inMemory =
          node.inspect(NodeStateMachine::syncState).actors();
      SortedMap<ActorId, ActorVersions> before = stored;
      stored = store.storedVersionVector();
      var actors = new TreeSet<>(inMemory.keySet());
      actors.addAll(stored.keySet());
      actors.remove(store.actor()); // the state machine learns of local commits with a short delay
      boolean anyChanged = false;
      different.clear();
      for (ActorId actor : actors) {
        ActorVersions now = versionsOf(stored, actor);
        if (!versionsOf(inMemory, actor).equals(now)) {
          boolean changed = !versionsOf(before, actor).equals(now);
          anyChanged |= changed;
          if (!changed) {
            different.add(actor);
          }
        }
      }
      if (!anyChanged || attempt == RETRIES_MAX) {
        return new Comparison(inMemory, stored, different);
      }
    }
  }

  private static ActorVersions versionsOf(
      SortedMap<ActorId, ActorVersions> vectors, ActorId actor) {
    return vectors.getOrDefault(actor, ActorVersions.EMPTY);
  }

  void check(Replies replies) throws IOException, InterruptedException {
    Comparison comparison = compare();
    List<ActorId> onlyInMemory =
        comparison.different().stream()
            .filter(actor -> !comparison.readChunks().containsKey(actor))
            .toList();
    List<ActorId> onlyStored =
        comparison.different().stream()
            .filter(actor -> !comparison.inMemory().containsKey(actor))
            .toList();
    List<ActorId> mismatched =
        comparison.different().stream()
            .filter(actor ->
                comparison.inMemory().containsKey(actor)
                    && comparison.readChunks().containsKey(actor))
            .toList();
    replies.send(
        new VersionCheckReply(
            comparison.different().isEmpty(),
            comparison.inMemory().size(),
            comparison.readChunks().size(),
            ids(mismatched),
            ids(onlyInMemory),
            ids(onlyStored)));
    if (!comparison.different().isEmpty()) {
      throw new IllegalStateException(
          "the in-memory version vectors of "
              + comparison.different().size()
              + " actors differ from the database; run `verdigris sync reconcile-gaps` to fix"
              + " them");
    }
  }

  private static List<String> ids(List<ActorId> actors) {
    return actors.stream().map(ActorId::toUuidString).toList();
  }

  void reconcile(Replies replies) throws IOException, InterruptedException {
    int different = compare().different().size();
    if (different > 0) {
      node.reloadVersionVectors();
    }
    replies.log(
        "compared the versions of all actors with the database: "
            + (different == 0 ? "none differ" : different + " differed and were corrected"));
  }

  private ActorVersions versionsInMemory(ActorId actor) throws InterruptedException {
    ActorVersions versions = node.inspect(machine -> machine.versionsOf(actor));
    if (versions.equals(ActorVersions.EMPTY)) {
      throw new IllegalArgumentException("unknown actor " + actor.toUuidString());
    }
    return versions;
  }

  void mergeParked(ActorId actor, DbVersion version, Replies replies)
      throws IOException, InterruptedException {
    ActorVersions versions = versionsInMemory(actor);
    PartialVersion partial = versions.partials().get(version);
    if (partial != null) {
      throw new IllegalArgumentException(
          "version "
              + version
              + " is incomplete: sequence numbers "
              + partial.missing()
              + " are missing and will be requested from peers");
    }
    if (!versions.contains(version)) {
      throw new IllegalArgumentException("version " + version + " has not been received");
    }
    RemoteResult retried = store.retryParked();
    for (ParkedVersion parked : retried.parked()) {
      if (parked.actor().equals(actor) && parked.version().equals(version)) {
        throw new IllegalStateException(
            "version " + version + " is still parked: " + parked.reason());
      }
    }
    replies.log(
        "version "
            + version
            + " is merged (rows changed by all retried versions: "
            + retried.touched().rows()
            + ")");
  }

  /// Returns the state of a version in Corrosion's format, including its misspelling of "unknown".
  private @Nullable Object state(ActorVersions versions, ActorId actor, DbVersion version) {
    PartialVersion partial = versions.partials().get(version);
    if (partial != null) {
      var received =
          new VersionStateReply.Partial(
              partial.received().ranges().stream()
                  .map(range -> List.of(range.first(), range.last()))
                  .toList(),
              partial.lastSeq().value(),
              readChunks(new Need.Part(actor, version, partial.received()))
                  .getFirst()
                  .timestamp()
                  .ntp64());
      return new VersionStateReply(null, received).toJson();
    }
    if (!versions.contains(version)) {
      return null;
    }
    List<Changeset.Full> chunks = readChunks(new Need.Whole(actor, VersionRange.single(version)));
    return chunks.isEmpty()
        ? "cleared or unkown"
        : new VersionStateReply(
                new VersionStateReply.Complete(
                    version.value(), chunks.getFirst().lastSeq().value()),
                null)
            .toJson();
  }

  private List<Changeset.Full> readChunks(Need need) {
    var chunks = new ArrayList<Changeset.Full>();
    store.read(
        List.of(need),
        changeset -> {
          if (changeset instanceof Changeset.Full full) {
            chunks.add(full);
          }
        });
    return chunks;
  }
}
