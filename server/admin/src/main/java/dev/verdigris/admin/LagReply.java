package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.numberOrNull;
import static dev.verdigris.admin.JsonFields.real;
import static dev.verdigris.admin.JsonFields.realOrNull;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;

import dev.verdigris.sync.LagView;
import org.jspecify.annotations.Nullable;

/// One object in the reply to [BasicCommand#SYNC_LAG] or [BasicCommand#CLUSTER_LAG]. Both begin
/// with the [Total].
public sealed interface LagReply extends AdminReply {
  /// Returns the number of missing versions, or null if it is not known yet.
  default @Nullable Long knownVersions() {
    return switch (this) {
      case Total total -> total.versions();
      case OfActor actor -> actor.versions();
      case OfPeer peer -> peer.versions();
    };
  }

  /// Returns for how long they have been missing, or null if it is not known yet.
  default @Nullable Double knownSeconds() {
    return switch (this) {
      case Total total -> total.seconds();
      case OfActor actor -> actor.seconds();
      case OfPeer peer -> peer.seconds();
    };
  }

  static LagReply fromJson(@Nullable Object json) {
    if (at(json, "addr") != null) {
      return OfPeer.fromJson(json);
    }
    return at(json, "actor_id") != null ? OfActor.fromJson(json) : Total.fromJson(json);
  }

  /// The versions that this node is missing.
  ///
  /// @param peers the number of peers; with none, the node cannot know which versions it is
  ///     missing
  record Total(long versions, double seconds, long actors, long peers) implements LagReply {
    public static Total of(LagView lag, int peers) {
      return new Total(lag.versions(), lag.age().toMillis() / 1e3, lag.actors().size(), peers);
    }

    public static Total fromJson(@Nullable Object json) {
      return new Total(
          number(json, "versions"),
          real(json, "seconds"),
          number(json, "actors"),
          number(json, "peers"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("versions", versions);
      json.put("seconds", seconds);
      json.put("actors", actors);
      json.put("peers", peers);
    }
  }

  /// The versions of one actor that this node is missing.
  record OfActor(String actorId, long versions, double seconds, @Nullable String name)
      implements LagReply {
    public static OfActor fromJson(@Nullable Object json) {
      return new OfActor(
          text(json, "actor_id"),
          number(json, "versions"),
          real(json, "seconds"),
          textOrNull(json, "name"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("actor_id", actorId);
      json.put("versions", versions);
      json.put("seconds", seconds);
      json.putIfPresent("name", name);
    }
  }

  /// The versions of this node that a peer is missing. The numbers are null until its first
  /// report.
  record OfPeer(
      String id,
      String address,
      @Nullable Long versions,
      @Nullable Double seconds,
      @Nullable Double reportAgeSeconds,
      @Nullable String name)
      implements LagReply {
    public static OfPeer fromJson(@Nullable Object json) {
      return new OfPeer(
          text(json, "id"),
          text(json, "addr"),
          numberOrNull(json, "versions"),
          realOrNull(json, "seconds"),
          realOrNull(json, "told_seconds_ago"),
          textOrNull(json, "name"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("id", id);
      json.put("addr", address);
      json.put("versions", versions);
      json.put("seconds", seconds);
      json.put("told_seconds_ago", reportAgeSeconds);
      json.putIfPresent("name", name);
    }
  }
}
