package dev.verdigris.console;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;

/// The user of the console, and the views that this node offers.
record SessionView(
    String user, String role, String version, boolean hasDiscovery, boolean mayWriteKeys)
    implements AdminReply {
  @Override
  public void writeTo(FieldWriter json) {
    json.put("user", user);
    json.put("role", role);
    json.put("version", version);
    json.put("has_discovery", hasDiscovery);
    json.put("may_write_keys", mayWriteKeys);
  }
}
