package dev.verdigris.http;

import dev.verdigris.http.Transactions.Executed;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.store.Commit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of an answer to a transaction. Its four keys are always there; `notices`, and what a
/// result has beside its count and time, only if there is something to tell.
final class ExecAnswer {
  private ExecAnswer() {}

  static Response committed(
      List<Executed> executed,
      long nanos,
      @Nullable Commit commit,
      List<String> notices,
      String actor) {
    var json = new JsonBytes().raw("{\"results\":[");
    for (int i = 0; i < executed.size(); i++) {
      Executed one = executed.get(i);
      json.raw(i == 0 ? "{\"rows_affected\":" : ",{\"rows_affected\":")
          .number(one.rowsAffected())
          .raw(",\"time\":")
          .seconds(one.nanos());
      if (one.pickedKey() != null) {
        json.raw(",\"last_insert_rowid\":").number(one.pickedKey());
      }
      if (one.returned() != null) {
        json.raw(',').raw(one.returned());
      }
      json.raw('}');
    }
    json.raw("],\"time\":").seconds(nanos).raw(",\"version\":");
    if (commit == null) {
      json.raw("null");
    } else {
      json.number(commit.version().value());
    }
    for (int i = 0; i < notices.size(); i++) {
      json.raw(i == 0 ? ",\"notices\":[" : ",").string(notices.get(i));
    }
    if (!notices.isEmpty()) {
      json.raw("]");
    }
    return Response.json(200, actor(json, actor));
  }

  /// A transaction of which nothing was done: one result, whatever the statement it failed at.
  static Response failed(int status, String error, String actor) {
    var json =
        new JsonBytes()
            .raw("{\"results\":[{\"error\":")
            .string(error)
            .raw("}],\"time\":0.0,\"version\":null");
    return Response.json(status, actor(json, actor));
  }

  private static byte[] actor(JsonBytes json, String actor) {
    return json.raw(",\"actor_id\":\"").raw(actor).raw("\"}").toByteArray();
  }
}
