package dev.verdigris.cli.doctor;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.SqlNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Checks for unfinished work that does no harm yet: an upgrade, a second signer, and replicating tables.
final class SetupChecks {

  private SetupChecks() {}

  /// Only members with service discovery have a name and state their release.
  ///
  /// @param members the response to `{"Cluster":"Members"}`
  static List<Finding> releases(String own, List<AdminResponse> members) {
    var others = new TreeMap<String, List<String>>();
    for (AdminResponse member : members) {
      String release = member.has("release") ? member.text("release") : "0.5.0 or earlier";
      if (member.has("name") && !release.equals(own)) {
        others.computeIfAbsent(release, _ -> new ArrayList<>()).add(member.text("name"));
      }
    }
    if (others.isEmpty()) {
      return List.of();
    }
    String list =
        others.entrySet().stream()
            .map(each -> each.getKey() + " on " + Finding.some(each.getValue()))
            .collect(Collectors.joining("; "));
    return List.of(
        Finding.notice(
            "an upgrade is unfinished: " + own + " runs on this node; " + list,
            "install the same release on all hosts (docs/operations/upgrade.md); `verdigris"
                + " members` lists them"));
  }

  /// @param certified the response to `{"Pki":"ListNodes"}`
  static List<Finding> signers(List<AdminResponse> certified) {
    List<AdminResponse> nodes = certified.stream().filter(each -> !each.flag("revoked")).toList();
    List<AdminResponse> signers = nodes.stream().filter(each -> each.flag("signer")).toList();
    return nodes.size() > 1 && signers.size() == 1
        ? List.of(
            Finding.notice(
                signers.getFirst().text("name")
                    + " is the only signer; without it, no host can join and no certificate is"
                    + " renewed",
                "run `verdigris ca add-signer --ca-key FILE` on another host"
                    + " (docs/operations/certificates.md)"))
        : List.of();
  }

  /// Ignores virtual tables, which cannot replicate.
  ///
  /// @param schema the response to `{"Schema":"State"}`
  static List<Finding> localTables(Path database, AdminResponse schema) {
    Set<String> replicated = JsonFields.entries(schema.at("origins").json()).keySet();
    var local = new ArrayList<String>();
    try (Connection connection = Connection.open(database, OpenMode.READ_ONLY);
        Statement tables =
            connection.prepare(
                "SELECT name FROM pragma_table_list WHERE type = 'table' AND name NOT GLOB"
                    + " 'sqlite_*'")) {
      while (tables.step()) {
        local.add(tables.requireText(0));
      }
    } catch (SqliteException _) {
      return List.of(); // Other checks report a database that cannot be read.
    }
    local.removeIf(name -> SqlNames.isInternal(name) || replicated.contains(name));
    return local.isEmpty()
        ? List.of()
        : List.of(
            Finding.notice(
                Finding.count(local.size(), "table exists", "tables exist")
                    + " only on this node: "
                    + Finding.some(local),
                "if other nodes need the rows, replicate each table"
                    + " (docs/guides/schema.md#replicate-a-local-table)"));
  }
}
