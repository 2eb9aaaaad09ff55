package dev.verdigris.templates.component;

import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import org.jspecify.annotations.Nullable;

/// One template in the reply to [TemplatesComponent#STATUS]. Times are in ISO 8601.
///
/// @param state `starting`, `pending`, `current` or `failing`
/// @param written how often the file has changed
public record TemplateReply(
    String source,
    String target,
    String state,
    @Nullable String problem,
    @Nullable String retryAt,
    @Nullable String checkedAt,
    @Nullable String writtenAt,
    long written,
    long bytes,
    long queries)
    implements AdminReply {
  public static TemplateReply fromJson(@Nullable Object json) {
    return new TemplateReply(
        text(json, "source"),
        text(json, "target"),
        text(json, "state"),
        textOrNull(json, "problem"),
        textOrNull(json, "retry_at"),
        textOrNull(json, "checked_at"),
        textOrNull(json, "written_at"),
        number(json, "written"),
        number(json, "bytes"),
        number(json, "queries"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("source", source);
    json.put("target", target);
    json.put("state", state);
    json.put("problem", problem);
    json.put("retry_at", retryAt);
    json.put("checked_at", checkedAt);
    json.put("written_at", writtenAt);
    json.put("written", written);
    json.put("bytes", bytes);
    json.put("queries", queries);
  }
}
