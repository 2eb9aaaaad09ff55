package dev.verdigris.cli;

import dev.verdigris.cli.doctor.Answer;
import dev.verdigris.cli.doctor.Backups;
import dev.verdigris.cli.doctor.Data;
import dev.verdigris.cli.doctor.Finding;
import dev.verdigris.cli.doctor.Host;
import dev.verdigris.cli.doctor.OpenFiles;
import dev.verdigris.cli.doctor.Peers;
import dev.verdigris.cli.doctor.Templates;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.crr.check.CheckReport;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.DatabaseCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// Diagnoses problems with a node's configuration, host, peers and database.
@Command(
    name = "doctor",
    description =
        "Diagnose problems with a node and its host, and suggest fixes.")
final class DoctorCommand implements Callable<Integer> {
  /// Databases up to this size are checked row by row even without `--check-data`.
  private static final long CHECKED_BYTES_MAX = 256 << 20;

  private static final Duration WRITE_PATIENCE = Duration.ofSeconds(5);
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Option(
      names = "--check-data",
      description = "Check the database row by row, like `db check`, even if it is larger than 256 MiB.")
  private boolean checkData;

  @Spec private CommandSpec spec;

  private final List<Finding> findings = new ArrayList<>();

  DoctorCommand() {}

  @Override
  public Integer call() throws IOException {
    Target target = GlobalOptions.of(spec).target();
    Config config = config(target);
    if (config != null) {
      findings.addAll(Host.examine(config, Instant.now()));
    }
    if (node(target)) {
      write(target);
    }
    if (config != null && Files.exists(config.db().path())) {
      rows(config.db().path());
    }
    PrintWriter out = spec.commandLine().getOut();
    out.print(
        json ? PrettyJson.of(findings.stream().map(DoctorCommand::json).toList()) + "\n" : text());
    out.flush();
    return findings.stream().anyMatch(found -> found.level() == Finding.Level.FAULT)
        ? DbCheckCommand.EXIT_FINDINGS
        : ExitCode.OK;
  }

  private void fault(String problem, String fix) {
    findings.add(new Finding(Finding.Level.FAULT, problem, fix));
  }

  private @Nullable Config config(Target target) throws IOException {
    try {
      return target.configOfNode();
    } catch (ConfigException wrong) {
      if (target.namesNodeOnly()) {
        findings.add(
            new Finding(
                Finding.Level.NOTICE,
                "the configuration and the host were not checked",
                "specify the node's configuration file with --config"));
        return null;
      }
      fault(
          String.valueOf(wrong.getMessage()).strip(),
          "fix the configuration and verify it with `verdigris config check`, or specify a different file with --config");
      return null;
    }
  }

  /// @return whether the node is reachable
  private boolean node(Target target) {
    try (AdminClient admin = target.admin()) {
      Answer stats = ask(admin, "\"Stats\"").getFirst();
      findings.addAll(
          Peers.examine(
              stats,
              ask(admin, "{\"Cluster\":\"Lag\"}"),
              ask(admin, "{\"Cluster\":\"Unreached\"}")));
      Answer queries = ask(admin, "{\"Subs\":\"List\"}").getFirst();
      findings.addAll(
          Data.examine(
              stats.at("store"), ask(admin, "{\"Schema\":\"State\"}").getFirst(), queries.list()));
      findings.addAll(Backups.examine(stats));
      findings.addAll(Templates.examine(ask(admin, "{\"Templates\":\"Status\"}").getFirst()));
      Answer status = ask(admin, "\"Status\"").getFirst();
      findings.addAll(Data.conflicts(status));
      findings.addAll(Data.emptiness(status));
      findings.addAll(OpenFiles.examine(status.number("pid")));
      return true;
    } catch (ClientException silent) {
      fault(
          String.valueOf(silent.getMessage()),
          "start the node (`systemctl start verdigris`"
              + " or `verdigris agent`); if it is already running, run this command as the node's user or as root");
      return false;
    } catch (ConfigException _) {
      return false; // already reported as a finding
    } catch (Answer.NotSaid older) {
      fault(String.valueOf(older.getMessage()), "run `verdigris doctor` from the same release as the node");
      return true;
    }
  }

  private static List<Answer> ask(AdminClient admin, String command) {
    var answers = new ArrayList<Answer>();
    admin.ask(
        command,
        new AdminClient.Replies() {
          @Override
          public void log(String message) {}

          @Override
          public void json(@Nullable Object value) {
            answers.add(new Answer(value));
          }
        });
    return answers;
  }

  /// Checks that the node accepts writes, with a transaction that acquires the writer but changes
  /// nothing.
  private void write(Target target) {
    try {
      target.api().transact(List.of(Statement.of("SELECT 1 WHERE 0")), WRITE_PATIENCE);
    } catch (ClientException refusal) {
      if (refusal.status() == FORBIDDEN
          || refusal.status() == UNAUTHORIZED && target.token() == null) {
        findings.add(
            new Finding(
                Finding.Level.NOTICE,
                "the write check was skipped because this command has no write permission",
                "set " + Target.TOKEN_VARIABLE + " to the token of a user with the write role"));
      } else if (refusal.status() == UNAUTHORIZED) {
        fault(
            "the node's API rejected the token",
            "this command and the node use different configurations; specify the node's file with --config, or run `verdigris reload` if the token has changed");
      } else {
        fault(
            "the node does not accept writes: " + refusal.getMessage(),
            "check whether another program has locked the database, for example with `fuser -v` on the database file");
      }
    } catch (CommandFailed | ConfigException unknown) {
      fault("cannot determine the node's API address: " + unknown.getMessage(), "specify the address with --api-addr");
    }
  }

  private void rows(Path database) throws IOException {
    if (!checkData && Files.size(database) > CHECKED_BYTES_MAX) {
      spec.commandLine()
          .getErr()
          .println("Skipped the row-by-row check because the database is large. Use --check-data to run it.");
      return;
    }
    var progress = new StageProgress(spec.commandLine().getErr());
    try {
      CheckReport report = DatabaseCheck.run(database, progress::at);
      if (!report.isClean()) {
        fault(
            "the database is inconsistent (findings: "
                + (report.findings().size() + report.notShown())
                + "); the first is: "
                + report.findings().getFirst()
                + ". Another program may have modified the file directly",
            "list all findings with `verdigris db check`, rebuild the node from a peer or a backup (docs/backup.md), and write only through the node");
      }
    } catch (SqliteException | IllegalStateException unreadable) {
      fault(
          "the database cannot be read: " + unreadable.getMessage(),
          "rebuild the node from a peer or a backup (docs/backup.md)");
    } finally {
      progress.end();
    }
  }

  private String text() {
    var text = new StringBuilder();
    for (Finding found : findings) {
      text.append(found.level().name().toLowerCase(Locale.ROOT))
          .append(": ")
          .append(found.problem())
          .append("\n  fix: ")
          .append(found.fix())
          .append('\n');
    }
    return text.isEmpty() ? "Nothing is wrong.\n" : text.toString();
  }

  private static Map<String, String> json(Finding found) {
    var json = new LinkedHashMap<String, String>();
    json.put("level", found.level().name().toLowerCase(Locale.ROOT));
    json.put("problem", found.problem());
    json.put("fix", found.fix());
    return json;
  }
}
