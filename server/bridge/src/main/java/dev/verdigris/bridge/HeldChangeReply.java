package dev.verdigris.bridge;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One change in the reply to the [BridgeRequest] `held`.
///
/// @param change `insert`, `update` or `delete`
/// @param row the values by the names of the query's columns
public record HeldChangeReply(String change, Map<String, @Nullable Object> row)
    implements AdminReply {
  public static HeldChangeReply fromJson(@Nullable Object json) {
    return new HeldChangeReply(text(json, "change"), entries(at(json, "row")));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("change", change);
    json.put("row", row);
  }
}
