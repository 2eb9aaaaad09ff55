package dev.verdigris.http;

import dev.verdigris.http.TransactionHandler.StatementResult;
import dev.verdigris.http.message.Response;
import dev.verdigris.http.result.RowFormat;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.model.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the response to a transaction. The four top-level keys are always present. `notices`, and
/// the fields of a result other than its row count and time, are present only if they have a value.
final class TransactionResponses {
  private TransactionResponses() {}

  static Response committed(
      List<StatementResult> executed,
      long nanos,
      @Nullable Position position,
      List<String> notices,
      String actor,
      RowFormat format) {
    var json = new JsonBytes().raw("{\"results\":[");
    for (int i = 0; i < executed.size(); i++) {
      StatementResult result = executed.get(i);
      json.raw(i == 0 ? "{\"rows_affected\":" : ",{\"rows_affected\":")
          .number(result.rowsAffected())
          .raw(",\"time\":")
          .seconds(result.nanos());
      if (result.generatedKey() != null) {
        format.appendInteger(json.raw(",\"last_insert_rowid\":"), result.generatedKey());
      }
      if (result.returned() != null) {
        json.raw(',').raw(result.returned());
      }
      json.raw('}');
    }
    json.raw("],\"time\":").seconds(nanos).raw(",\"version\":");
    if (position == null) {
      json.raw("null");
    } else {
      json.number(position.version());
    }
    for (int i = 0; i < notices.size(); i++) {
      json.raw(i == 0 ? ",\"notices\":[" : ",").string(notices.get(i));
    }
    if (!notices.isEmpty()) {
      json.raw("]");
    }
    return Response.json(200, finishWithActor(json, actor))
        .withPosition(position == null ? null : position.toToken());
  }

  /// Builds the response to a failed transaction. It has exactly one result, regardless of which
  /// statement failed.
  static Response failed(int status, String error, String actor) {
    var json =
        new JsonBytes()
            .raw("{\"results\":[{\"error\":")
            .string(error)
            .raw("}],\"time\":0.0,\"version\":null");
    return Response.json(status, finishWithActor(json, actor));
  }

  private static byte[] finishWithActor(JsonBytes json, String actor) {
    return json.raw(",\"actor_id\":\"").raw(actor).raw("\"}").toByteArray();
  }
}
