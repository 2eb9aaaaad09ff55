package dev.verdigris.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Request `{"Recover":{"from":PATH,"table":T,"where":SQL,"dry_run":false}}`:
/// [Recovers rows](../operations/recovery.md#undo-a-wrong-delete-or-update). Sends `{stage, rows}`
/// twice per second, then
/// `{table, dry_run, selected, inserted, updated, unchanged, ignored_columns, new_columns}`, with
/// `unwritten_columns` if some rows have no stored value for a column. With
/// `"only_missing":true`, existing rows keep their values. `"dropped":IDENTITY` reads
/// [a dropped table](recovery.md#recover-a-table-that-a-migration-has-lost). Closing
/// the connection cancels it.
///
/// See [Progress] and [Result].
///
/// @param from the absolute path of the backup, which the node reads
/// @param where an SQL condition on the backup's rows, or null for all
/// @param onlyMissing whether the rows that exist keep their values
/// @param dropped the identity of a dropped table whose remaining rows to read, or null to read the same table
public record RecoverRows(
    String from,
    String table,
    @Nullable String where,
    boolean isDryRun,
    boolean onlyMissing,
    @Nullable String dropped)
    implements AdminCommand {
  private static final String NAME = "Recover";

  public RecoverRows(
      String from, String table, @Nullable String where, boolean isDryRun, boolean onlyMissing) {
    this(from, table, where, isDryRun, onlyMissing, null);
  }

  @Override
  public Object toJson() {
    return Map.of(NAME, FieldWriter.object(this::writeArguments));
  }

  private void writeArguments(FieldWriter json) {
    json.put("from", from);
    json.put("table", table);
    json.put("where", where);
    json.put("dry_run", isDryRun);
    if (onlyMissing) { // 0.6.0 rejects the field
      json.put("only_missing", true);
    }
    json.putIfPresent("dropped", dropped);
  }

  /// An unknown or mistyped argument is rejected, since ignoring it would write more than intended.
  static @Nullable RecoverRows parse(Object json) {
    Map<String, @Nullable Object> arguments = JsonFields.entries(JsonFields.at(json, NAME));
    Object where = arguments.remove("where");
    Object dryRun = arguments.remove("dry_run");
    Object onlyMissing = arguments.remove("only_missing");
    Object dropped = arguments.remove("dropped");
    return arguments.remove("from") instanceof String from
            && arguments.remove("table") instanceof String table
            && arguments.isEmpty()
            && (where == null || where instanceof String)
            && (dryRun == null || dryRun instanceof Boolean)
            && (onlyMissing == null || onlyMissing instanceof Boolean)
            && (dropped == null || dropped instanceof String)
        ? new RecoverRows(
            from,
            table,
            (String) where,
            dryRun instanceof Boolean isDryRun && isDryRun,
            onlyMissing instanceof Boolean isSet && isSet,
            (String) dropped)
        : null;
  }

  /// An interim reply.
  ///
  /// @param rows the number of rows compared so far
  public record Progress(String stage, long rows) implements AdminReply {
    @Override
    public void writeTo(FieldWriter json) {
      json.put("rows", rows);
      json.put("stage", stage);
    }

    /// Returns null if the reply is the [Result].
    public static @Nullable Progress fromJson(@Nullable Object json) {
      return JsonFields.at(json, "stage") instanceof String stage
          ? new Progress(stage, JsonFields.number(json, "rows"))
          : null;
    }
  }

  /// The final reply.
  ///
  /// @param selected the number of the backup's rows that match the condition
  /// @param ignoredColumns the backup's columns that the table no longer has
  /// @param newColumns the table's columns that the backup lacks
  /// @param unwrittenColumns those for which it has no value in some of the selected rows
  public record Result(
      String table,
      boolean isDryRun,
      long selected,
      long inserted,
      long updated,
      List<String> ignoredColumns,
      List<String> newColumns,
      List<String> unwrittenColumns)
      implements AdminReply {
    public long unchanged() {
      return selected - inserted - updated;
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("table", table);
      json.put("dry_run", isDryRun);
      json.put("selected", selected);
      json.put("inserted", inserted);
      json.put("updated", updated);
      json.put("unchanged", unchanged());
      json.put("ignored_columns", ignoredColumns);
      json.put("new_columns", newColumns);
      if (!unwrittenColumns.isEmpty()) {
        json.put("unwritten_columns", unwrittenColumns);
      }
    }

    public static Result fromJson(@Nullable Object json) {
      return new Result(
          JsonFields.text(json, "table"),
          JsonFields.at(json, "dry_run") instanceof Boolean isDryRun && isDryRun,
          JsonFields.number(json, "selected"),
          JsonFields.number(json, "inserted"),
          JsonFields.number(json, "updated"),
          JsonFields.texts(json, "ignored_columns"),
          JsonFields.texts(json, "new_columns"),
          JsonFields.texts(json, "unwritten_columns"));
    }
  }
}
