package dev.verdigris.admin;

import org.jspecify.annotations.Nullable;

/// An interim reply to [AdminCommand.Vacuum].
///
/// @param totalBytes 0 if the stage does not measure its progress
public record VacuumProgress(String stage, long doneBytes, long totalBytes) implements AdminReply {
  @Override
  public void writeTo(FieldWriter json) {
    json.put("stage", stage);
    json.put("done_bytes", doneBytes);
    json.put("all_bytes", totalBytes);
  }

  public static VacuumProgress fromJson(@Nullable Object json) {
    return new VacuumProgress(
        JsonFields.text(json, "stage"),
        JsonFields.number(json, "done_bytes"),
        JsonFields.number(json, "all_bytes"));
  }
}
