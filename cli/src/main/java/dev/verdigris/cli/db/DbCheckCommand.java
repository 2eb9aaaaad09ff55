package dev.verdigris.cli.db;

import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.output.StageProgress;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.ClusterAuthorities;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.crr.types.CheckReport;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.node.storage.ClusterGuard;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.database.ClusterIdentity;
import dev.verdigris.store.database.DatabaseCheck;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import tools.jackson.core.JsonGenerator;

/// Checks the consistency of a node's database. The node may be running.
@Command(
    name = "check",
    description =
        "Check that a database's rows, clocks, change logs and version vector are consistent.")
public final class DbCheckCommand extends CliCommand implements Callable<Integer> {
  /// The exit code if the check finds problems.
  public static final int EXIT_FINDINGS = 3;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  DbCheckCommand() {}

  @Override
  public Integer call() {
    Path file = readableDatabase();
    PrintWriter out = out();
    CheckReport report = check(file);
    if (json) {
      out.print(PrettyJson.generate(writer -> write(writer, file, report)) + "\n");
    } else {
      report.findings().forEach(finding -> out.print(finding + "\n"));
      out.print(summary(report));
    }
    out.flush();
    return report.isClean() ? ExitCode.OK : EXIT_FINDINGS;
  }

  private CheckReport check(Path file) {

    try (var progress = new StageProgress(err())) {
      return withClusterCheck(file, DatabaseCheck.run(file, progress::update));
    } catch (SqliteException | IllegalStateException e) {
      throw new CommandFailedException("cannot check " + file + ": " + e.getMessage());
    }
  }

  private CheckReport withClusterCheck(Path file, CheckReport report) {
    List<String> trusted = ClusterAuthorities.of(target());
    boolean isDamaged =
        report.findings().stream().anyMatch(each -> each.part() == Finding.Part.FILE);
    if (isDamaged) {
      return report;
    }
    var findings = new ArrayList<>(report.findings());
    if (report.isClean()) {
      findings.addAll(DatabaseCheck.findSchemaMismatches(file));
    }
    if (ClusterIdentity.of(file).isForeignTo(trusted)) {
      findings.addFirst(
          new Finding(
              Finding.Part.FILE, null, null, null, null, ClusterGuard.describeForeign(file)));
    }
    return new CheckReport(
        findings,
        report.notShown(),
        report.tables(),
        report.clocks(),
        report.rows(),
        report.logged(),
        report.sites());
  }

  private static String summary(CheckReport report) {
    String totals =
        "%,d rows and %,d clocks in %,d tables, %,d logged rows, %,d sites%n"
            .formatted(
                report.rows(), report.clocks(), report.tables(), report.logged(), report.sites());
    if (report.isClean()) {
      return "Nothing is wrong: " + totals;
    }
    long findingCount = report.findings().size() + report.notShown();
    String rest =
        report.notShown() == 0 ? "" : ", of which %,d are not shown".formatted(report.notShown());
    return "%,d %s%s: %s"
        .formatted(findingCount, findingCount == 1 ? "finding" : "findings", rest, totals);
  }

  private static void write(JsonGenerator json, Path file, CheckReport report) {
    json.writeStartObject();
    json.writeStringProperty("database", file.toString());
    json.writeBooleanProperty("clean", report.isClean());
    json.writeNumberProperty("tables", report.tables());
    json.writeNumberProperty("rows", report.rows());
    json.writeNumberProperty("clocks", report.clocks());
    json.writeNumberProperty("logged_rows", report.logged());
    json.writeNumberProperty("sites", report.sites());
    json.writeArrayPropertyStart("findings");
    report.findings().forEach(finding -> write(json, finding));
    json.writeEndArray();
    json.writeNumberProperty("not_shown", report.notShown());
    json.writeEndObject();
  }

  /// The generator writes a null string as JSON's null.
  private static void write(JsonGenerator json, Finding finding) {
    json.writeStartObject();
    json.writeStringProperty("part", finding.part().name().toLowerCase(Locale.ROOT));
    json.writeStringProperty("table", finding.table());
    json.writeStringProperty("key", finding.key());
    json.writeStringProperty("site", finding.site());
    Long version = finding.version();
    if (version == null) {
      json.writeNullProperty("version");
    } else {
      json.writeNumberProperty("version", version.longValue());
    }
    json.writeStringProperty("message", finding.message());
    json.writeEndObject();
  }
}
