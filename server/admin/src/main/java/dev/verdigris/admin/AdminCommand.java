package dev.verdigris.admin;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// What can be asked on the admin socket. In JSON a command is its name, or an object of one key
/// that holds the command within its group: `"Ping"`, `{"Cluster":"Members"}`.
public sealed interface AdminCommand {
  /// Commands about who is in the cluster.
  sealed interface Cluster extends AdminCommand {}

  /// Commands about what the node holds and misses.
  sealed interface Sync extends AdminCommand {}

  /// Commands about single versions, and whether the book of them is right.
  sealed interface Books extends AdminCommand {}

  /// Commands about the schema.
  sealed interface Schema extends AdminCommand {}

  /// Commands about live queries.
  sealed interface Subs extends AdminCommand {}

  /// Commands about what is written into the log.
  sealed interface Log extends AdminCommand {}

  /// Commands about the process and its database as a whole. Ours, as far as upstream's tools
  /// do not ask for them.
  sealed interface Life extends AdminCommand {}

  record Ping() implements AdminCommand {}

  /// Who and where the node is, and how it does.
  record Status() implements Life {}

  /// Whether the node is well and how far it is behind.
  record Health() implements Life {}

  /// Of the software.
  record Version() implements Life {}

  /// Copies the write-ahead log into the database and empties it.
  record Checkpoint() implements Life {}

  /// Makes the database's file as small as its rows.
  ///
  /// @param writersWaitMax if it takes longer, nothing is changed
  record Vacuum(Duration writersWaitMax) implements Life {
    static final Duration WAIT = Duration.ofSeconds(30);
  }

  /// Ends the process in order.
  record Shutdown() implements Life {}

  /// Upstream's, for its dictionaries of compression.
  record ReloadDicts() implements Life {}

  /// Upstream's, for a way to broadcast that is not ours.
  record PlumtreeStats() implements Life {}

  /// Counters of broadcast, sync and transport. Ours; upstream has no such command.
  record Stats() implements AdminCommand {}

  /// A digest of all replicated rows, to see whether nodes agree. Ours.
  record Digest() implements AdminCommand {}

  /// What nodes have broken together and nobody has settled. Ours.
  record Conflicts() implements AdminCommand {}

  /// Every key of the configuration as the node goes by it. Ours.
  record Configuration() implements AdminCommand {}

  /// How the templates of the configuration are. Ours.
  record TemplatesStatus() implements AdminCommand {}

  record Members() implements Cluster {}

  record MembershipStates() implements Cluster {}

  record Rejoin() implements Cluster {}

  /// How far this node and each member are behind. Ours.
  record ClusterLag() implements Cluster {}

  /// Whom the node looks for and cannot reach. Ours.
  record Unreached() implements Cluster {}

  /// Move to another cluster.
  ///
  /// @param cluster 0 to 65,535
  record SetId(int cluster) implements Cluster {}

  /// What the node holds of every actor.
  record SyncState() implements Sync {}

  /// How far the node is behind. Ours.
  record Lag() implements Sync {}

  /// Compares what the protocols hold for true with what the database says.
  record CheckBooks() implements Books {}

  /// Has the protocols hold for true what the database says.
  record ReconcileGaps() implements Books {}

  /// Merges a version that waits, if it can be.
  record ProcessBuffered(ActorId actor, DbVersion version) implements Books {}

  /// What is held of one version.
  record ActorVersion(ActorId actor, DbVersion version) implements Books {}

  /// Reads the schema files again and applies them.
  ///
  /// @param allowDestructive whether they may take data away. Ours; upstream has only `"Reload"`
  record Reload(boolean allowDestructive) implements Schema {}

  /// What the schema is, and what is kept that it does not know. Ours.
  record SchemaState() implements Schema {}

  /// The replicated tables and their indexes as the text of a schema file. Ours.
  record SchemaSql() implements Schema {}

  /// All live queries.
  record SubsList() implements Subs {}

  /// One live query.
  ///
  /// @param hash of its text; null if it is asked for by its id
  record SubsInfo(@Nullable String hash, @Nullable String id) implements Subs {}

  /// Logs as a filter says, such as `info,http=debug`, until the node ends.
  record SetLog(String filter) implements Log {}

  /// Logs as the configuration says.
  record ResetLog() implements Log {}

  /// Reads what a JSON parser made of a frame.
  static Optional<AdminCommand> of(@Nullable Object json) {
    return Optional.ofNullable(
        switch (json) {
          case String name -> named(name);
          case Map<?, ?> groups ->
              groups.entrySet().stream()
                  .map(group -> grouped(group.getKey(), group.getValue()))
                  .filter(Objects::nonNull)
                  .findFirst()
                  .orElse(null);
          case null, default -> null;
        });
  }

  private static @Nullable AdminCommand named(String name) {
    return switch (name) {
      case "Ping" -> new Ping();
      case "Stats" -> new Stats();
      case "Digest" -> new Digest();
      case "Conflicts" -> new Conflicts();
      case "Config" -> new Configuration();
      case "Reload" -> new Reload(false);
      case "ReloadDicts" -> new ReloadDicts();
      case "Status" -> new Status();
      case "Health" -> new Health();
      case "Version" -> new Version();
      case "Checkpoint" -> new Checkpoint();
      case "Vacuum" -> new Vacuum(Vacuum.WAIT);
      case "Shutdown" -> new Shutdown();
      default -> null;
    };
  }

  private static @Nullable AdminCommand grouped(Object group, @Nullable Object command) {
    Map<?, ?> options = command instanceof Map<?, ?> given ? given : Map.of();
    return switch (group + " " + (command instanceof String name ? name : "")) {
      case "Cluster Members" -> new Members();
      case "Cluster MembershipStates" -> new MembershipStates();
      case "Cluster Rejoin" -> new Rejoin();
      case "Cluster Lag" -> new ClusterLag();
      case "Cluster Unreached" -> new Unreached();
      case "Cluster " ->
          options.get("SetId") instanceof Long id && id >= 0 && id <= 0xffff
              ? new SetId(id.intValue())
              : null;
      case "Sync Generate" -> new SyncState();
      case "Sync Lag" -> new Lag();
      case "Sync CheckBookieConsistency" -> new CheckBooks();
      case "Sync ReconcileGaps" -> new ReconcileGaps();
      case "Sync " -> versioned(options.get("ProcessBufferedChanges"), ProcessBuffered::new);
      case "Actor " -> versioned(options.get("Version"), ActorVersion::new);
      case "Plumtree Stats" -> new PlumtreeStats();
      case "Schema State" -> new SchemaState();
      case "Templates Status" -> new TemplatesStatus();
      case "Schema Sql" -> new SchemaSql();
      case "Reload " ->
          command instanceof Map
              ? new Reload(Boolean.TRUE.equals(options.get("allow_destructive")))
              : null;
      case "Vacuum " ->
          options.get("max_wait_seconds") instanceof Long seconds
                  && seconds > 0
                  && seconds <= Integer.MAX_VALUE
              ? new Vacuum(Duration.ofSeconds(seconds))
              : null;
      case "Log Reset" -> new ResetLog();
      case "Log " ->
          options.get("Set") instanceof Map<?, ?> set && set.get("filter") instanceof String filter
              ? new SetLog(filter)
              : null;
      case "Subs List" -> new SubsList();
      case "Subs " ->
          options.get("Info") instanceof Map<?, ?> which
              ? new SubsInfo(
                  which.get("hash") instanceof String hash ? hash : null,
                  which.get("id") instanceof String id ? id : null)
              : null;
      default -> null;
    };
  }

  private static @Nullable AdminCommand versioned(
      @Nullable Object options, BiFunction<ActorId, DbVersion, AdminCommand> command) {
    if (options instanceof Map<?, ?> given
        && given.get("actor_id") instanceof String actor
        && given.get("version") instanceof Long version
        && version >= 0) {
      try {
        return command.apply(ActorId.parse(actor), new DbVersion(version));
      } catch (IllegalArgumentException _) {
        return null;
      }
    }
    return null;
  }
}
