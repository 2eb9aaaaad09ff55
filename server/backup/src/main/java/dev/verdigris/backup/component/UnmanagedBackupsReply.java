package dev.verdigris.backup.component;

import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.texts;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to [BackupSection#UNMANAGED].
///
/// @param names the first of the backups that no node will delete
public record UnmanagedBackupsReply(long count, List<String> names) implements AdminReply {
  public static UnmanagedBackupsReply fromJson(@Nullable Object json) {
    return new UnmanagedBackupsReply(number(json, "count"), texts(json, "names"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("count", count);
    json.put("names", names);
  }
}
