package dev.verdigris.discovery.admin;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import dev.verdigris.admin.JsonFields;
import org.jspecify.annotations.Nullable;

/// One definition that a client has registered with a node.
///
/// @param definition parsed JSON, as [dev.verdigris.discovery.definition.Definitions] reads it
public record RegistrationReply(boolean isService, @Nullable Object definition)
    implements AdminReply {
  private static final String SERVICE = "service";
  private static final String CHECK = "check";

  public static RegistrationReply fromJson(@Nullable Object json) {
    boolean isService = JsonFields.at(json, SERVICE) != null;
    return new RegistrationReply(isService, JsonFields.at(json, isService ? SERVICE : CHECK));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put(isService ? SERVICE : CHECK, definition);
  }
}
