package dev.verdigris.admin;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The requests that the server itself handles. Those without arguments are in [BasicCommand]; each
/// of the others is a record here that both writes and reads its JSON form.
public sealed interface AdminCommand extends AdminRequest
    permits BasicCommand,
        ApplyActions,
        BlameRow,
        RecoverRows,
        AdminCommand.Reload,
        AdminCommand.Vacuum,
        AdminCommand.SetClusterId,
        AdminCommand.RemoveMember,
        AdminCommand.RemoveNode,
        AdminCommand.SetLogFilter,
        AdminCommand.DescribeLiveQuery,
        AdminCommand.DescribeVersion,
        AdminCommand.MergeParkedVersion {

  /// Returns the command that `json` encodes, or null if it is unknown or has invalid arguments.
  static @Nullable AdminCommand fromJson(Object json) {
    return Stream.<@Nullable AdminCommand>of(
            BasicCommand.fromJson(json),
            ApplyActions.parse(json),
            BlameRow.parse(json),
            RecoverRows.parse(json),
            Reload.parse(json),
            Vacuum.parse(json),
            SetClusterId.parse(json),
            RemoveMember.parse(json),
            RemoveNode.parse(json),
            SetLogFilter.parse(json),
            DescribeLiveQuery.parse(json),
            DescribeVersion.parse(json),
            MergeParkedVersion.parse(json))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /// Request `"Reload"`, `{"Reload":{"allow_destructive":true}}`: Reloads the configuration and
  /// schema files. Logs changed keys and tables, keys that need a restart, and tables that are in
  /// no file. Fails with the reason if the schema is rejected.
  ///
  /// @param allowDestructive whether the new schema may remove data; Corrosion lacks this option
  record Reload(boolean allowDestructive) implements AdminCommand {
    private static final String NAME = "Reload";
    private static final String ALLOW_DESTRUCTIVE = "allow_destructive";

    @Override
    public Object toJson() {
      return allowDestructive ? Map.of(NAME, Map.of(ALLOW_DESTRUCTIVE, true)) : NAME;
    }

    private static @Nullable Reload parse(Object json) {
      return json.equals(NAME) || JsonFields.at(json, NAME) instanceof Map
          ? new Reload(
              JsonFields.at(json, NAME, ALLOW_DESTRUCTIVE) instanceof Boolean allowed && allowed)
          : null;
    }
  }

  /// Request `"Vacuum"`, `{"Vacuum":{"max_wait_seconds":N}}`:
  /// [Shrinks the file](../operations/storage.md#shrink-the-database-file). Sends
  /// `{stage, done_bytes, all_bytes}` twice per second, with `stage` `waiting`, `copying`,
  /// `replacing` or `cutting`. Then logs the sizes and how long writes waited. Fails without
  /// changes if it would exceed N seconds (default 30) or the disk lacks space. Closing the
  /// connection cancels it.
  ///
  /// See [VacuumProgress].
  ///
  /// @param maxWriterWait if writes would have to wait longer, nothing is changed
  record Vacuum(Duration maxWriterWait) implements AdminCommand {
    private static final String NAME = "Vacuum";
    private static final String MAX_WAIT = "max_wait_seconds";
    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(30);

    @Override
    public Object toJson() {
      return Map.of(NAME, Map.of(MAX_WAIT, maxWriterWait.toSeconds()));
    }

    private static @Nullable Vacuum parse(Object json) {
      if (json.equals(NAME)) {
        return new Vacuum(DEFAULT_WAIT);
      }
      return JsonFields.at(json, NAME, MAX_WAIT) instanceof Long seconds
              && seconds > 0
              && seconds <= Integer.MAX_VALUE
          ? new Vacuum(Duration.ofSeconds(seconds))
          : null;
    }
  }

  /// Request `{"Cluster":{"SetId":N}}`: Stores the cluster ID (0 to 65,535), then moves to that
  /// cluster. If storing fails, nothing changes.
  ///
  /// @param id 0 to 65,535
  record SetClusterId(int id) implements AdminCommand {
    private static final String GROUP = "Cluster";
    private static final String NAME = "SetId";

    @Override
    public Object toJson() {
      return Map.of(GROUP, Map.of(NAME, id));
    }

    private static @Nullable SetClusterId parse(Object json) {
      return JsonFields.at(json, GROUP, NAME) instanceof Long id && id >= 0 && id <= 0xffff
          ? new SetClusterId(id.intValue())
          : null;
    }
  }

  /// Request `{"Cluster":{"Remove":"ACTOR"}}`: Removes a member from the membership only. Fails
  /// unless it is known and down.
  record RemoveMember(ActorId member) implements AdminCommand {
    private static final String GROUP = "Cluster";
    private static final String NAME = "Remove";

    @Override
    public Object toJson() {
      return Map.of(GROUP, Map.of(NAME, member.toUuidString()));
    }

    private static @Nullable RemoveMember parse(Object json) {
      try {
        return JsonFields.at(json, GROUP, NAME) instanceof String actor
            ? new RemoveMember(ActorId.parse(actor))
            : null;
      } catch (IllegalArgumentException _) {
        return null;
      }
    }
  }

  /// Request `{"Cluster":{"RemoveNode":"NAME"}}`:
  /// [Retires a host](../operations/cluster.md#remove-a-node), given by its name or actor ID.
  ///
  /// @param node a node name or an actor ID
  record RemoveNode(String node) implements AdminCommand {
    private static final String GROUP = "Cluster";
    private static final String NAME = "RemoveNode";

    @Override
    public Object toJson() {
      return Map.of(GROUP, Map.of(NAME, node));
    }

    private static @Nullable RemoveNode parse(Object json) {
      return JsonFields.at(json, GROUP, NAME) instanceof String node ? new RemoveNode(node) : null;
    }
  }

  /// Request `{"Log":{"Set":{"filter":"info,http=debug"}}}`: Sets the
  /// [log filter](configuration.md#log). An error follows if part of it was invalid.
  record SetLogFilter(String filter) implements AdminCommand {
    private static final String GROUP = "Log";
    private static final String NAME = "Set";
    private static final String FILTER = "filter";

    @Override
    public Object toJson() {
      return Map.of(GROUP, Map.of(NAME, Map.of(FILTER, filter)));
    }

    private static @Nullable SetLogFilter parse(Object json) {
      return JsonFields.at(json, GROUP, NAME, FILTER) instanceof String filter
          ? new SetLogFilter(filter)
          : null;
    }
  }

  /// Request `{"Subs":{"Info":{"hash":…,"id":…}}}`: Finds one query by hash, or by ID if the hash
  /// is null. Returns
  /// `{id, hash, original_query, last_change_id, rows, followers, strategy, reason, tables, pause_ms, ms_per_sec_cost}`,
  /// or an error if there is none. Corrosion's `path` and `statements` are omitted, because all
  /// results share one file and there are no per-table statements.
  ///
  /// @param hash the hash of the query text; null to select the query by `id`
  record DescribeLiveQuery(@Nullable String hash, @Nullable String id) implements AdminCommand {
    private static final String GROUP = "Subs";
    private static final String NAME = "Info";

    @Override
    public Object toJson() {
      return Map.of(GROUP, Map.of(NAME, FieldWriter.object(this::writeArguments)));
    }

    private void writeArguments(FieldWriter json) {
      json.put("hash", hash);
      json.put("id", id);
    }

    private static @Nullable DescribeLiveQuery parse(Object json) {
      RequestArguments arguments = RequestArguments.at(json, GROUP, NAME);
      return arguments == null
          ? null
          : new DescribeLiveQuery(
              arguments.get("hash") instanceof String hash ? hash : null,
              arguments.get("id") instanceof String id ? id : null);
    }
  }

  /// Request `{"Actor":{"Version":{"actor_id":…,"version":N}}}`:
  /// `{"current":{db_version, last_seq}}`, `{"partial":{seqs, last_seq, ts}}`, null if missing, or
  /// `"cleared or unkown"` (Corrosion's spelling) if overwritten. Fails for an unknown actor.
  record DescribeVersion(VersionId target) implements AdminCommand {
    private static final String GROUP = "Actor";
    private static final String NAME = "Version";

    @Override
    public Object toJson() {
      return Map.of(GROUP, Map.of(NAME, target.toJson()));
    }

    private static @Nullable DescribeVersion parse(Object json) {
      VersionId target = VersionId.parse(JsonFields.at(json, GROUP, NAME));
      return target == null ? null : new DescribeVersion(target);
    }
  }

  /// Request `{"Sync":{"ProcessBufferedChanges":{"actor_id":…,"version":N}}}`: Merges a buffered
  /// version, or reports what prevents it.
  record MergeParkedVersion(VersionId target) implements AdminCommand {
    private static final String GROUP = "Sync";
    private static final String NAME = "ProcessBufferedChanges";

    @Override
    public Object toJson() {
      return Map.of(GROUP, Map.of(NAME, target.toJson()));
    }

    private static @Nullable MergeParkedVersion parse(Object json) {
      VersionId target = VersionId.parse(JsonFields.at(json, GROUP, NAME));
      return target == null ? null : new MergeParkedVersion(target);
    }
  }

  /// One version of one actor, as the argument of a command.
  record VersionId(ActorId actor, DbVersion version) {
    private Object toJson() {
      return FieldWriter.object(json -> {
        json.put("actor_id", actor.toUuidString());
        json.put("version", version.value());
      });
    }

    private static @Nullable VersionId parse(@Nullable Object json) {
      if (JsonFields.at(json, "actor_id") instanceof String actor
          && JsonFields.at(json, "version") instanceof Long version
          && version >= 0) {
        try {
          return new VersionId(ActorId.parse(actor), new DbVersion(version));
        } catch (IllegalArgumentException _) {
          return null;
        }
      }
      return null;
    }
  }
}
