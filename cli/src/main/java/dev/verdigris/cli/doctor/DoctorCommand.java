package dev.verdigris.cli.doctor;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.ComponentStats;
import dev.verdigris.admin.HostReply;
import dev.verdigris.admin.LagReply;
import dev.verdigris.admin.LiveQueryReply;
import dev.verdigris.admin.MemberReply;
import dev.verdigris.admin.MembershipStateReply;
import dev.verdigris.admin.MemoryUseReply;
import dev.verdigris.admin.MissingFieldException;
import dev.verdigris.admin.ProblemReply;
import dev.verdigris.admin.SchemaStateReply;
import dev.verdigris.admin.StatementReply;
import dev.verdigris.admin.StatementsRequest;
import dev.verdigris.admin.StatsReply;
import dev.verdigris.admin.StatusReply;
import dev.verdigris.admin.UnreachablePeerReply;
import dev.verdigris.agent.users.UserReply;
import dev.verdigris.agent.users.UserRequest;
import dev.verdigris.backup.component.BackupSection;
import dev.verdigris.backup.component.LatestBackup;
import dev.verdigris.backup.component.UnmanagedBackupsReply;
import dev.verdigris.bridge.BridgeConfig;
import dev.verdigris.cli.db.DbCheckCommand;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.Privileges;
import dev.verdigris.cli.support.Target;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.crr.types.CheckReport;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.pki.CertifiedNodeReply;
import dev.verdigris.pki.PkiRequest;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.database.DatabaseCheck;
import dev.verdigris.templates.component.TemplateReply;
import dev.verdigris.templates.component.TemplatesComponent;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// Diagnoses problems with a node's configuration, host, peers and database.
@Command(
    name = "doctor",
    description = "Diagnose problems with a node and its host, and suggest fixes.")
public final class DoctorCommand extends CliCommand implements Callable<Integer> {
  /// Databases up to this size are checked row by row even without `--check-data`.
  private static final long CHECKED_BYTES_MAX = 256 << 20;

  /// The share of its limit from which a use of memory is worth showing.
  private static final double MEMORY_SHARE_HIGH = 0.9;

  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration BUNDLE_TIMEOUT = Duration.ofSeconds(30);
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Option(
      names = "--check-data",
      description =
          "Check the database row by row, like `db check`, even if it is larger than 256 MiB.")
  private boolean checkData;

  @Option(
      names = "--memory",
      description =
          "Show the use of memory. On a terminal, it otherwise appears only if memory is short.")
  private boolean showsMemory;

  @Option(
      names = "--bundle",
      paramLabel = "FILE",
      description =
          "Instead of running the checks, create a ZIP file for a bug report, without secrets or"
              + " rows.")
  private @Nullable Path bundle;

  private final List<Finding> findings = new ArrayList<>();
  private final StringBuilder memoryTable = new StringBuilder();
  private List<ProblemReply> problems = List.of();

  DoctorCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (bundle != null) {
      writeBundle(bundle);
      return ExitCode.OK;
    }
    examine(target());
    findings.addAll(0, ProblemChecks.examine(ProblemChecks.notAmong(findings, problems)));

    PrintWriter out = out();
    out.print(
        json ? PrettyJson.of(findings.stream().map(DoctorCommand::json).toList()) + "\n" : text());
    out.flush();
    return findings.stream().anyMatch(finding -> finding.level() == Finding.Level.FAULT)
        ? DbCheckCommand.EXIT_FINDINGS
        : ExitCode.OK;
  }

  private void examine(Target target) throws IOException {
    Config config = loadConfig(target);
    if (config != null) {
      findings.addAll(HostChecks.examine(config, Instant.now()));
    }
    if (checkNode(target)) {
      checkWrites(target);
      if (config != null && !config.get(BridgeConfig.class).name().isEmpty()) {
        checkSigners(target);
      }
    }
    if (config != null
        && Files.isReadable(config.db().path())
        && !has(ProblemCode.CORRUPT_DATABASE)) {
      checkRows(config.db().path());
    }
  }

  private boolean has(ProblemCode code) {
    return ProblemChecks.has(problems, code);
  }

  private void writeBundle(Path file) throws IOException, InterruptedException {
    if (json || checkData) {
      throw usageError("--bundle cannot be combined with --json or --check-data");
    } else if (Files.exists(file)) {
      throw new CommandFailedException(file + " already exists; choose another name");
    }
    String unit =
        options().regionalTarget() == null ? "verdigris.service" : "verdigris-gateway.service";
    boolean hasSystemd = Files.isDirectory(Path.of("/run/systemd/system"));
    printLine(new Bundle(target(), hasSystemd ? unit : null, BUNDLE_TIMEOUT).write(file));
    printLine(
        "Wrote " + file + ". It contains names, addresses and paths; read it before you share it.");
  }

  private void addFault(String problem, String fix) {
    findings.add(
        Finding.fault(problem, Privileges.needsRoot(problem) ? "run the command with sudo" : fix));
  }

  private @Nullable Config loadConfig(Target target) throws IOException {
    try {
      return target.nodeConfig();
    } catch (ConfigException invalid) {
      if (target.hasOnlyAdminSocket()) {
        findings.add(
            new Finding(
                Finding.Level.NOTICE,
                "the configuration and the host were not checked",
                "specify the node's configuration file with --config"));
        return null;
      }
      addFault(
          String.valueOf(invalid.getMessage()).strip(),
          "fix the configuration and verify it with `verdigris config check`, or specify a"
              + " different file with --config");
      return null;
    }
  }

  /// @return whether the node is reachable and should accept writes
  private boolean checkNode(Target target) {
    try (AdminClient admin = target.admin()) {
      problems = BasicCommand.PROBLEMS.fetch(admin, ProblemReply::fromJson);
      if (ProblemChecks.preventsOtherChecks(problems)) {
        return false;
      }
      StatsReply stats = BasicCommand.STATS.fetch(admin, StatsReply::fromJson).getFirst();
      var names = new HostNames(BasicCommand.HOSTS.fetch(admin, HostReply::fromJson));
      checkPeers(admin, stats, names);
      findings.addAll(GossipPortChecks.examine(names.hosts()));
      findings.addAll(RecentChecks.examine(stats));
      List<LiveQueryReply> queries =
          BasicCommand.LIST_LIVE_QUERIES.fetch(admin, LiveQueryReply::fromJson);
      SchemaStateReply schema =
          BasicCommand.SCHEMA_STATE.fetch(admin, SchemaStateReply::fromJson).getFirst();
      findings.addAll(DataChecks.examine(stats.store(), schema, queries));
      checkBackups(admin, stats);
      checkClusterBackup(admin);
      if (stats.memory() != null) { // 0.2.0 has no memory plan
        checkMemory(stats.memory());
      }
      findings.addAll(
          TemplateChecks.examine(TemplatesComponent.STATUS.fetch(admin, TemplateReply::fromJson)));
      findings.addAll(
          UserChecks.examine(new UserRequest.ListUsers().fetch(admin, UserReply::fromJson)));
      StatusReply status = BasicCommand.STATUS.fetch(admin, StatusReply::fromJson).getFirst();
      findings.addAll(DataChecks.conflicts(status));
      findings.addAll(DataChecks.discardedWrites(status));
      findings.addAll(DataChecks.unusedSpace(status));
      findings.addAll(SetupChecks.localTables(Path.of(status.database().path()), schema));
      findings.addAll(
          SetupChecks.releases(
              status.instance().version(),
              BasicCommand.MEMBERS.fetch(admin, MemberReply::fromJson)));
      findings.addAll(OpenFileChecks.examine(status.instance().pid()));
      // Such a node rejects writes, and has reported why.
      return !has(ProblemCode.CERTIFICATE_INVALID) && !has(ProblemCode.DISK_FAILING);
    } catch (ClientException | CommandFailedException unreachable) {
      if (Privileges.needsRoot(String.valueOf(unreachable.getMessage()))) {
        findings.clear(); // The checks of the host's files have failed for the same reason.
      }
      addFault(
          String.valueOf(unreachable.getMessage()),
          "start the node (`systemctl start verdigris` or `verdigris agent`)");
      return false;
    } catch (ConfigException _) {
      return false; // already reported as a finding
    } catch (MissingFieldException missingField) {
      addFault(
          String.valueOf(missingField.getMessage()),
          "run `verdigris doctor` from the same release as the node");
      return true;
    }
  }

  private void checkPeers(AdminClient admin, StatsReply stats, HostNames names) {
    List<UnreachablePeerReply> unreached =
        BasicCommand.UNREACHABLE_PEERS.fetch(admin, UnreachablePeerReply::fromJson);
    List<CertifiedNodeReply> certified = certifiedNodes(admin);
    if (!has(ProblemCode.NO_SIGNER)) {
      findings.addAll(SetupChecks.signers(certified));
    }
    var replaceable =
        new ReplaceableHosts(
            BasicCommand.MEMBERSHIP_STATES.fetch(admin, MembershipStateReply::fromJson), certified);
    findings.addAll(
        PeerChecks.examine(
            stats,
            BasicCommand.CLUSTER_LAG.fetch(admin, LagReply::fromJson),
            unreached.stream().filter(peer -> !replaceable.contains(peer)).toList(),
            unreached.stream()
                .filter(replaceable::contains)
                .map(UnreachablePeerReply::address)
                .collect(Collectors.toSet()),
            names));
    findings.addAll(replaceable.examine(unreached, names));
  }

  private static List<CertifiedNodeReply> certifiedNodes(AdminClient admin) {
    try {
      return new PkiRequest.ListNodes().fetch(admin, CertifiedNodeReply::fromJson);
    } catch (ClientException _) {
      return List.of(); // The cluster has its own CA. A lost connection fails the next request.
    }
  }

  private void checkBackups(AdminClient admin, StatsReply stats) {
    findings.addAll(BackupChecks.examine(stats.backup()));
    if (stats.backup() != null) {
      try {
        findings.addAll(
            BackupChecks.unmanaged(
                BackupSection.UNMANAGED.fetch(admin, UnmanagedBackupsReply::fromJson).getFirst()));
      } catch (ClientException failure) {
        findings.add(
            Finding.notice(
                String.valueOf(failure.getMessage()),
                "check the destination configured in [backup]"));
      }
    }
  }

  private void checkClusterBackup(AdminClient admin) {
    LatestBackup latest =
        BackupSection.LATEST.fetch(admin, LatestBackup::fromJson).stream().findFirst().orElse(null);
    findings.addAll(BackupChecks.ofCluster(latest, Instant.now()));
  }

  private void checkMemory(ComponentStats.Memory memory) {
    String fix =
        "raise VERDIGRIS_MEMORY_LIMIT_MIB or the container's limit, or lower -Xmx,"
            + " db.cache_size_kib or limits.memory_mib";
    memory.mismatches().forEach(reason -> findings.add(Finding.notice(reason, fix)));
    boolean isShort =
        !memory.mismatches().isEmpty()
            || has(ProblemCode.ROW_TOO_LARGE)
            || memory.uses().stream().anyMatch(DoctorCommand::isNearTheLimit);
    if (!isShort && !showsMemory && options().isForPerson()) {
      return;
    }
    memoryTable.append("\nMemory in MiB       used     limit\n");
    for (MemoryUseReply use : memory.uses()) {
      long used = Math.ceilDiv(use.usedBytes(), 1 << 20);
      String row = "  %-12s %9d %9d".formatted(use.use(), used, use.limitBytes() >> 20);
      memoryTable.append(used > 0 ? row + "\n" : "");
    }
  }

  /// Only anonymous memory counts: a full cache is normal, and the other totals include garbage or
  /// pages of files.
  private static boolean isNearTheLimit(MemoryUseReply use) {
    return use.use().equals("anonymous") && use.usedBytes() > MEMORY_SHARE_HIGH * use.limitBytes();
  }

  /// Checks that the node accepts writes, with a transaction that acquires the writer but changes
  /// nothing.
  private void checkWrites(Target target) {
    try {
      target.api().transact(List.of(Statement.of("SELECT 1 WHERE 0")), WRITE_TIMEOUT);
    } catch (ClientException rejection) {
      if (rejection.status() == FORBIDDEN
          || rejection.status() == UNAUTHORIZED && target.token() == null) {
        findings.add(
            new Finding(
                Finding.Level.NOTICE,
                "the write check was skipped because this command has no write permission",
                "set " + Target.TOKEN_VARIABLE + " to the token of a user with the write role"));
      } else if (rejection.status() == UNAUTHORIZED) {
        addFault(
            "the node's API rejected the token",
            "this command and the node use different configurations; specify the node's file with"
                + " --config, or run `verdigris reload` if the token has changed");
      } else if (!reportBlockingStatement(target)) {
        addFault(
            "the node does not accept writes: " + rejection.getMessage(),
            "check whether another program has locked the database, for example with `fuser -v` on"
                + " the database file");
      }
    } catch (CommandFailedException | ConfigException unknown) {
      addFault(
          "cannot determine the node's API address: " + unknown.getMessage(),
          "specify the address with --api-addr");
    }
  }

  /// Checks that the global cluster can lose any one region, and still enroll and revoke gateways.
  private void checkSigners(Target target) {
    var signers = new HashSet<String>();
    var regions = new HashSet<String>();
    var withSigner = new HashSet<String>();
    try (AdminClient admin = target.admin()) {
      new PkiRequest.ListNodes()
          .fetch(admin, CertifiedNodeReply::fromJson).stream()
              .filter(node -> node.isSigner() && !node.isRevoked())
              .forEach(node -> signers.add(node.name()));
      RowSink gateways =
          row -> {
            regions.add(String.valueOf(row.get(1)));
            if (signers.contains(String.valueOf(row.get(0)))) {
              withSigner.add(String.valueOf(row.get(1)));
            }
          };
      target.api().query(Statement.of("SELECT name, region FROM bridge_gateways"), null, gateways);
    } catch (ClientException | CommandFailedException _) {
      return; // The cluster has its own CA, or another check has reported the failure.
    }
    if (regions.size() > 1 && withSigner.size() < 2) {
      findings.add(
          Finding.notice(
              "the global cluster has signers only in the regions "
                  + withSigner
                  + "; while none is up, no gateway can join, be renewed or be revoked",
              "run `verdigris --gateway ca add-signer --ca-key FILE` in another region"));
    }
  }

  /// Returns whether a client's statement occupies the writer.
  private boolean reportBlockingStatement(Target target) {
    try (AdminClient admin = target.admin()) {
      for (StatementReply statement :
          new StatementsRequest.ListAll().fetch(admin, StatementReply::fromJson)) {
        if (statement.state().equals("writing")) {
          long id = statement.id();
          String client =
              Stream.of(statement.source(), statement.user(), statement.client())
                  .filter(text -> !text.isEmpty())
                  .collect(Collectors.joining(", "));
          addFault(
              "the node does not accept writes, because statement %d (%s) has occupied the writer for %d s: %s"
                  .formatted(id, client, statement.runningMillis() / 1_000, statement.sql()),
              "stop it with `verdigris statements cancel "
                  + id
                  + "`, and set limits.write_timeout_secs");
          return true;
        }
      }
      return false;
    } catch (ClientException _) {
      return false; // The caller reports the failed write without its cause.
    }
  }

  private void checkRows(Path database) throws IOException {
    if (!checkData && Files.size(database) > CHECKED_BYTES_MAX) {
      err()
          .println(
              "Skipped the row-by-row check because the database is large. Use --check-data to run"
                  + " it.");
      return;
    }

    try (var progress = new StageProgress(err())) {
      CheckReport report = DatabaseCheck.run(database, progress::update);
      if (!report.isClean()) {
        addFault(
            "the database is inconsistent (findings: "
                + (report.findings().size() + report.notShown())
                + "); the first is: "
                + report.findings().getFirst()
                + ". Another program may have modified the file directly",
            "list all findings with `verdigris db check`, rebuild the node from a peer or a backup"
                + " (docs/operations/backup.md), and write only through the node");
      }
    } catch (SqliteException | IllegalStateException unreadable) {
      addFault(
          "the database cannot be read: " + unreadable.getMessage(),
          "rebuild the node from a peer or a backup (docs/operations/backup.md)");
    }
  }

  private String text() {
    var text = new StringBuilder();
    for (Finding finding : findings) {
      text.append(finding.level().name().toLowerCase(Locale.ROOT))
          .append(": ")
          .append(finding.problem())
          .append("\n  fix: ")
          .append(finding.fix())
          .append('\n');
    }
    return (text.isEmpty() ? "Nothing is wrong.\n" : text.toString()) + memoryTable;
  }

  private static Map<String, String> json(Finding finding) {
    var json = new LinkedHashMap<String, String>();
    json.put("level", finding.level().name().toLowerCase(Locale.ROOT));
    json.put("problem", finding.problem());
    json.put("fix", finding.fix());
    return json;
  }
}
