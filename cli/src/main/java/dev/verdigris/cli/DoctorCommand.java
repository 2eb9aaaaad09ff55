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

/// Looks at a node from all sides and says what is wrong.
@Command(
    name = "doctor",
    description =
        "Look for what is wrong with a node and its host, and say"
            + " where it comes from and what to do.")
final class DoctorCommand implements Callable<Integer> {
  /// A database up to this size is checked row by row without being asked for.
  private static final long CHECKED_BYTES_MAX = 256 << 20;

  private static final Duration WRITE_PATIENCE = Duration.ofSeconds(5);
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;

  @Option(names = "--json", description = "Print one JSON value instead of text.")
  private boolean json;

  @Option(
      names = "--check-data",
      description = "Check the database row by row, as `db check`" + " does, also if it is large.")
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
                "the configuration and the host were" + " not looked at",
                "name the node's file with --config"));
        return null;
      }
      fault(
          String.valueOf(wrong.getMessage()).strip(),
          "mend it and look again with"
              + " `verdigris config check`; or name another file with --config");
      return null;
    }
  }

  /// @return whether there is one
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
              + " or `verdigris agent`); if it runs, ask as its user or as root");
      return false;
    } catch (ConfigException _) {
      return false; // it is a finding already
    } catch (Answer.NotSaid older) {
      fault(String.valueOf(older.getMessage()), "run the `doctor` of the node's own release");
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

  /// Has its turn at the writer, and writes nothing.
  private void write(Target target) {
    try {
      target.api().transact(List.of(Statement.of("SELECT 1 WHERE 0")), WRITE_PATIENCE);
    } catch (ClientException refusal) {
      if (refusal.status() == FORBIDDEN
          || refusal.status() == UNAUTHORIZED && target.token() == null) {
        findings.add(
            new Finding(
                Finding.Level.NOTICE,
                "whether the node takes writes was" + " not tried, as we may not write",
                "put the token of a user with the role" + " write into " + Target.TOKEN_VARIABLE));
      } else if (refusal.status() == UNAUTHORIZED) {
        fault(
            "the node's API does not take our token",
            "this command read another"
                + " configuration than the node: name it with --config, or run"
                + " `verdigris reload` if the token has changed");
      } else {
        fault(
            "the node takes no writes: " + refusal.getMessage(),
            "see whether another"
                + " program holds the database: `fuser -v` with its file names it");
      }
    } catch (CommandFailed | ConfigException unknown) {
      fault("the node's API is not known: " + unknown.getMessage(), "give --api-addr");
    }
  }

  private void rows(Path database) throws IOException {
    if (!checkData && Files.size(database) > CHECKED_BYTES_MAX) {
      spec.commandLine()
          .getErr()
          .println("The database is large: its rows are checked with" + " --check-data only.");
      return;
    }
    var progress = new StageProgress(spec.commandLine().getErr());
    try {
      CheckReport report = DatabaseCheck.run(database, progress::at);
      if (!report.isClean()) {
        fault(
            "the database contradicts itself in "
                + (report.findings().size() + report.notShown())
                + " places, the first: "
                + report.findings().getFirst()
                + ". Another program may have written into the file, past the node",
            "`verdigris db check` shows them all; write through the node only, and"
                + " begin anew from a peer or a backup (docs/backup.md)");
      }
    } catch (SqliteException | IllegalStateException unreadable) {
      fault(
          "the database cannot be read: " + unreadable.getMessage(),
          "begin anew from a peer or a backup (docs/backup.md)");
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
