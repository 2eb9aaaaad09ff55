package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.store.StatementInfo;
import org.jspecify.annotations.Nullable;

/// One statement in the reply to [StatementsRequest.ListAll].
///
/// @param state `waiting`, `reading` or `writing`
public record StatementReply(
    long id,
    String state,
    String source,
    String user,
    String client,
    long elapsedMillis,
    long runningMillis,
    long memoryBytes,
    String sql)
    implements AdminReply {
  public static StatementReply of(StatementInfo statement) {
    return new StatementReply(
        statement.id(),
        statement.state().label(),
        statement.origin().source().label(),
        statement.origin().user(),
        statement.origin().client(),
        statement.elapsed().toMillis(),
        statement.running().toMillis(),
        statement.memoryBytes(),
        statement.sql());
  }

  public static StatementReply fromJson(@Nullable Object json) {
    return new StatementReply(
        number(json, "id"),
        text(json, "state"),
        text(json, "source"),
        text(json, "user"),
        text(json, "client"),
        number(json, "elapsed_ms"),
        number(json, "running_ms"),
        number(json, "memory_bytes"),
        text(json, "sql"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("id", id);
    json.put("state", state);
    json.put("source", source);
    json.put("user", user);
    json.put("client", client);
    json.put("elapsed_ms", elapsedMillis);
    json.put("running_ms", runningMillis);
    json.put("memory_bytes", memoryBytes);
    json.put("sql", sql);
  }
}
