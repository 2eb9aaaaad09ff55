package dev.verdigris.admin;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An object in the response to an [AdminRequest], which the node and its clients share.
///
/// Each implementation is a record, and the only code that names its JSON fields: it writes them in
/// [#writeTo], and reads them in a static method `fromJson`. The manual's page on the admin socket
/// describes the fields.
public interface AdminReply {
  /// Writes the fields in their order on the socket.
  void writeTo(FieldWriter json);

  /// Returns the JSON form as maps, lists and scalars.
  default Map<String, @Nullable Object> toJson() {
    return FieldWriter.object(this::writeTo);
  }
}
