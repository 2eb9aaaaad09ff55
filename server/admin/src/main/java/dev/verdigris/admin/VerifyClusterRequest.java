package dev.verdigris.admin;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Request `{"Cluster":{"Verify":{"table":…,"repair":…,"skip_down":…}}}`:
/// [Compares the node with all members](../operations/verify.md). All arguments are optional. Sends
/// `{progress: {table, tables_done, tables, rows, peers_done, peers}}` up to twice a second, then
/// the [report](#verification-report). Closing the connection cancels it.
///
/// @param table the only table to compare, or null for all
/// @param repair whether to repair the rows whose right state is known
/// @param skipDown whether the result can be complete without the members that are down
public record VerifyClusterRequest(@Nullable String table, boolean repair, boolean skipDown)
    implements AdminRequest {
  public VerifyClusterRequest(@Nullable String table, boolean repair) {
    this(table, repair, false);
  }

  @Override
  public Object toJson() {
    return Map.of("Cluster", Map.of("Verify", FieldWriter.object(this::writeArguments)));
  }

  private void writeArguments(FieldWriter json) {
    json.put("table", table);
    json.put("repair", repair);
    json.put("skip_down", skipDown);
  }

  /// Returns null if `json` is another request, or has an argument of the wrong type.
  public static @Nullable VerifyClusterRequest fromJson(Object json) {
    RequestArguments arguments = RequestArguments.at(json, "Cluster", "Verify");
    try {
      return arguments == null
          ? null
          : new VerifyClusterRequest(
              arguments.optional("table", String.class),
              arguments.flag("repair"),
              arguments.flag("skip_down"));
    } catch (IllegalArgumentException _) {
      return null;
    }
  }
}
