package dev.verdigris.cli.doctor;

import dev.verdigris.admin.MemberReply;
import dev.verdigris.admin.SchemaStateReply;
import dev.verdigris.pki.CertifiedNodeReply;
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
  static List<Finding> releases(String own, List<MemberReply> members) {
    var others = new TreeMap<String, List<String>>();
    for (MemberReply member : members) {
      String release = member.release() != null ? member.release() : "0.5.0 or earlier";
      if (member.name() != null && !release.equals(own)) {
        others.computeIfAbsent(release, _ -> new ArrayList<>()).add(member.name());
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

  static List<Finding> signers(List<CertifiedNodeReply> certified) {
    List<CertifiedNodeReply> nodes = certified.stream().filter(each -> !each.isRevoked()).toList();
    List<CertifiedNodeReply> signers = nodes.stream().filter(CertifiedNodeReply::isSigner).toList();
    return nodes.size() > 1 && signers.size() == 1
        ? List.of(
            Finding.notice(
                signers.getFirst().name()
                    + " is the only signer; without it, no host can join and no certificate is"
                    + " renewed",
                "run `verdigris ca add-signer --ca-key FILE` on another host"
                    + " (docs/operations/certificates.md)"))
        : List.of();
  }

  /// Ignores virtual tables, which cannot replicate.
  static List<Finding> localTables(Path database, SchemaStateReply schema) {
    Set<String> replicated = schema.origins().keySet();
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
