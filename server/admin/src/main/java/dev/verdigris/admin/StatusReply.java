package dev.verdigris.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to [BasicCommand#STATUS].
///
/// @param conflicts the number of unresolved conflicts; omitted from the JSON if it is 0
/// @param recentDiscards the writes that were discarded in the last hour; omitted likewise
/// @param health the fields of the reply to [BasicCommand#HEALTH], which come last
public record StatusReply(
    Instance instance,
    Database database,
    long liveQueries,
    long conflicts,
    long recentDiscards,
    HealthReply health)
    implements AdminReply {
  /// The identity and the addresses of the server.
  ///
  /// @param name null if the node has none
  /// @param started when the current actor began to accept requests, in ISO 8601
  /// @param api the addresses of the HTTP API, each as `IP:PORT`
  public record Instance(
      String version,
      String actorId,
      @Nullable String name,
      long pid,
      String started,
      long clusterId,
      List<String> api,
      String gossip) {}

  /// The database file and its sizes in bytes.
  public record Database(String path, long bytes, long freeBytes, long walBytes) {}

  @Override
  public void writeTo(FieldWriter json) {
    json.put("version", instance.version());
    json.put("actor_id", instance.actorId());
    if (instance.name() != null) {
      json.put("name", instance.name());
    }
    json.put("pid", instance.pid());
    json.put("started", instance.started());
    json.put("cluster_id", instance.clusterId());
    json.put("api", instance.api());
    json.put("gossip", instance.gossip());
    json.put("database", database.path());
    json.put("database_bytes", database.bytes());
    json.put("database_free_bytes", database.freeBytes());
    json.put("wal_bytes", database.walBytes());
    json.put("live_queries", liveQueries);
    if (conflicts > 0) {
      json.put("conflicts", conflicts);
    }
    if (recentDiscards > 0) {
      json.put("recently_discarded_writes", recentDiscards);
    }
    health.writeTo(json);
  }

  public static StatusReply fromJson(@Nullable Object json) {
    var instance =
        new Instance(
            JsonFields.text(json, "version"),
            JsonFields.text(json, "actor_id"),
            JsonFields.at(json, "name") instanceof String name ? name : null,
            JsonFields.number(json, "pid"),
            JsonFields.text(json, "started"),
            JsonFields.number(json, "cluster_id"),
            JsonFields.texts(json, "api"),
            JsonFields.text(json, "gossip"));
    var database =
        new Database(
            JsonFields.text(json, "database"),
            JsonFields.number(json, "database_bytes"),
            JsonFields.number(json, "database_free_bytes"),
            JsonFields.number(json, "wal_bytes"));
    long liveQueries = JsonFields.number(json, "live_queries");
    long conflicts = JsonFields.number(json, "conflicts");
    long recentDiscards = JsonFields.number(json, "recently_discarded_writes");
    return new StatusReply(
        instance, database, liveQueries, conflicts, recentDiscards, HealthReply.fromJson(json));
  }
}
