package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.texts;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to [BasicCommand#CHECK_VERSIONS]. The lists contain actor IDs.
public record VersionCheckReply(
    boolean isConsistent,
    long inMemoryActors,
    long storedActors,
    List<String> mismatched,
    List<String> onlyInMemory,
    List<String> onlyStored)
    implements AdminReply {
  public static VersionCheckReply fromJson(@Nullable Object json) {
    return new VersionCheckReply(
        flag(json, "ok"),
        number(json, "in_memory_actors"),
        number(json, "db_actors"),
        texts(json, "value_mismatch_actors"),
        texts(json, "only_in_memory_actors"),
        texts(json, "only_in_db_actors"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("ok", isConsistent);
    json.put("in_memory_actors", inMemoryActors);
    json.put("db_actors", storedActors);
    json.put("value_mismatch_actors", mismatched);
    json.put("only_in_memory_actors", onlyInMemory);
    json.put("only_in_db_actors", onlyStored);
  }
}
