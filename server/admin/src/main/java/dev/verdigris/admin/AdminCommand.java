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

  /// Reloads the configuration and the schema files.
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

  /// Shrinks the database file to the size of its rows, and replies with [VacuumProgress]
  /// meanwhile.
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

  /// Moves the node to another cluster.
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

  /// Declares that a member is permanently gone.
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

  /// Retires a host: its membership, its certificate and its rows in the catalog.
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

  /// Sets the log filter, such as `info,http=debug`, until it is reset or the process ends.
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

  /// Describes one live query.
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

  /// Reports whether the node has all, part or none of a version.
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

  /// Tries again to merge a parked version.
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
      return FieldWriter.object(
          json -> {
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
