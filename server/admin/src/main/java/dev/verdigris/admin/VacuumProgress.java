package dev.verdigris.admin;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An interim reply to [AdminCommand.Vacuum].
///
/// @param totalBytes 0 if the stage does not measure its progress
public record VacuumProgress(String stage, long doneBytes, long totalBytes) {
  public Map<String, Object> toJson() {
    var json = new LinkedHashMap<String, Object>();
    json.put("stage", stage);
    json.put("done_bytes", doneBytes);
    json.put("all_bytes", totalBytes);
    return json;
  }

  public static VacuumProgress fromJson(@Nullable Object json) {
    return new VacuumProgress(
        JsonFields.text(json, "stage"),
        JsonFields.number(json, "done_bytes"),
        JsonFields.number(json, "all_bytes"));
  }
}
