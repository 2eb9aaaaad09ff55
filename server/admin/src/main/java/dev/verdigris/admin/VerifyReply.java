package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.map;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;
import static dev.verdigris.admin.JsonFields.texts;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The final reply to [VerifyClusterRequest].
///
/// @param result `equal`, `repaired`, `different` or `incomplete`
/// @param unreadableTables the error for each local table that could not be read
public record VerifyReply(
    String result,
    String node,
    long tables,
    long rows,
    long repaired,
    long unrepaired,
    List<Peer> peers,
    List<Difference> differences,
    Map<String, String> unreadableTables,
    @Nullable String schemaMismatch)
    implements AdminReply {
  public static VerifyReply fromJson(@Nullable Object json) {
    return new VerifyReply(
        text(json, "result"),
        text(json, "node"),
        number(json, "tables"),
        number(json, "rows"),
        number(json, "repaired"),
        number(json, "unrepaired"),
        list(json, "peers", Peer::fromJson),
        list(json, "differences", Difference::fromJson),
        map(json, "unreadable_tables", JsonFields::text),
        textOrNull(json, "schema_mismatch"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("result", result);
    json.put("node", node);
    json.put("tables", tables);
    json.put("rows", rows);
    json.put("repaired", repaired);
    json.put("unrepaired", unrepaired);
    json.put("peers", peers);
    json.put("differences", differences);
    json.put("unreadable_tables", unreadableTables);
    json.putIfPresent("schema_mismatch", schemaMismatch);
  }

  /// The result of the comparison with one member.
  public record Peer(
      String actorId,
      @Nullable String name,
      String address,
      String status,
      String detail,
      long bytes)
      implements AdminReply {
    public static Peer fromJson(@Nullable Object json) {
      return new Peer(
          text(json, "actor_id"),
          textOrNull(json, "name"),
          text(json, "address"),
          text(json, "status"),
          text(json, "detail"),
          number(json, "bytes"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("actor_id", actorId);
      json.putIfPresent("name", name);
      json.put("address", address);
      json.put("status", status);
      json.put("detail", detail);
      json.put("bytes", bytes);
    }
  }

  /// A row that is or may be wrong on the node with the actor ID `node`.
  public record Difference(
      String node, String table, String key, List<String> columns, String kind, String outcome)
      implements AdminReply {
    public static Difference fromJson(@Nullable Object json) {
      return new Difference(
          text(json, "node"),
          text(json, "table"),
          text(json, "key"),
          texts(json, "columns"),
          text(json, "kind"),
          text(json, "outcome"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("node", node);
      json.put("table", table);
      json.put("key", key);
      json.put("columns", columns);
      json.put("kind", kind);
      json.put("outcome", outcome);
    }
  }
}
