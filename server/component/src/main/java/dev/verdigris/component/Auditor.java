package dev.verdigris.component;

import dev.verdigris.access.AuditEvent.Action;
import dev.verdigris.access.AuditEvent.Target;
import dev.verdigris.access.AuditLog;
import dev.verdigris.admin.AdminHandler;
import dev.verdigris.store.ChangedRows;
import dev.verdigris.store.LocalSession;
import dev.verdigris.text.Secrets;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Records the requests of one client in the [AuditLog], in the same way for every interface.
///
/// @param address null for a client of the admin socket
public record Auditor(AuditLog log, String user, @Nullable InetAddress address) {

  private static final String KV_TABLE = "discovery_kv";

  /// The tables whose changes are recorded.
  public static final List<String> TABLES =
      List.of(
          KV_TABLE,
          "discovery_nodes",
          "discovery_services",
          "discovery_checks",
          "discovery_deregistrations");

  private static final int TEXT_CHARS_MAX = 256;

  public static Auditor ofAdmin(AuditLog log, AdminHandler.Replies client) {
    return new Auditor(log, client.user(), null);
  }

  /// Records a request that has succeeded.
  public void record(Action action, Target target, String detail) {
    log.record(
        shorten(user),
        address == null ? "admin-socket" : address.getHostAddress(),
        action,
        new Target(target.service(), target.node(), shorten(target.name())),
        shorten(Secrets.redactUrls(detail)));
  }

  /// Records the keys that a transaction deletes and the rows of the catalog that it changes, if it commits.
  public void watch(LocalSession session) {
    session.reportChanges(TABLES, this::recordRows);
  }

  private void recordRows(ChangedRows rows) {
    if (!rows.table().equals(KV_TABLE)) {
      record(
          Action.EDIT_CATALOG,
          Target.named(rows.table()),
          (rows.areDeleted() ? "deleted " : "wrote ") + list(rows));
    } else if (rows.areDeleted() && rows.count() == 1) {
      record(Action.DELETE_KEYS, Target.named(rows.commonPrefix()), "1 key");
    } else if (rows.areDeleted()) {
      record(
          Action.DELETE_KEYS,
          Target.named(rows.commonPrefix() + "*"),
          rows.count() + " keys: " + list(rows));
    }
  }

  private static String list(ChangedRows rows) {
    int omitted = rows.count() - rows.firstKeys().size();
    return String.join(", ", rows.firstKeys()) + (omitted == 0 ? "" : " and " + omitted + " more");
  }

  private static String shorten(String text) {
    return text.codePointCount(0, text.length()) <= TEXT_CHARS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, TEXT_CHARS_MAX)) + "...";
  }
}
