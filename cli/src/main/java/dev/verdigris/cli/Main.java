package dev.verdigris.cli;

import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/// The `verdigris` command: parses the command line and hands over to one subcommand.
///
/// The options here may stand before or after the subcommand.
@Command(
    name = "verdigris",
    description = "SQLite on every node, replicated by gossip.",
    mixinStandardHelpOptions = true,
    scope = ScopeType.INHERIT,
    versionProvider = Main.Version.class)
public final class Main extends CommandGroup implements GlobalOptions {
  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "Configuration of the node (/etc/corrosion/config.toml).")
  private @Nullable Path config;

  @Option(
      names = "--api-addr",
      paramLabel = "HOST:PORT",
      scope = ScopeType.INHERIT,
      description =
          "HTTP API of the node ($" + Target.API_VARIABLE + ", or the first of api.bind_addr).")
  private @Nullable ApiAddress apiAddress;

  @Option(
      names = "--db-path",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "Database of the node (db.path).")
  private @Nullable Path databasePath;

  @Option(
      names = "--admin-path",
      paramLabel = "SOCKET",
      scope = ScopeType.INHERIT,
      description = "Admin socket of the node ($" + Target.ADMIN_VARIABLE + ", or admin.uds_path).")
  private @Nullable Path adminPath;

  @Option(
      names = "--corrosion-compat",
      scope = ScopeType.INHERIT,
      description =
          "Print what a"
              + " command says where Corrosion does, among its output, and in Corrosion's name.")
  private boolean asCorrosion;

  Main() {}

  /// Runs one command and ends the process with its exit code.
  public static void main(String[] args) {
    NodeStart node = AgentArguments.read(args);
    // UTF-8 whatever the locale: what a query prints are the bytes that the database holds.
    var standardOutput = new StandardOutput();
    var out = new PrintWriter(new OutputStreamWriter(standardOutput, StandardCharsets.UTF_8));
    int exitCode = node == null ? commandLine(args).setOut(out).execute(args) : run(node, out);
    out.flush();
    if (standardOutput.problem() != null) {
      System.err.println("verdigris: cannot write the output: " + standardOutput.problem());
      exitCode = ExitCode.SOFTWARE;
    }
    // `System.exit` asks for a logger, which loads the whole logging backend: a third of the
    // time that a short command takes. A command that succeeds leaves no threads behind.
    if (exitCode != 0) {
      System.exit(exitCode);
    }
  }

  private static int run(NodeStart node, PrintWriter out) {
    var sqlite = SqlitePreloader.begin();
    System.getLogger(Main.class.getName()); // begins the log
    sqlite.mayLog();
    try {
      node.run(node.config(), out);
      return ExitCode.OK;
    } catch (Exception failure) {
      return Failures.ofCommand(
          failure, out, new PrintWriter(System.err, true, System.err.charset()));
    } finally {
      sqlite.await();
    }
  }

  /// The whole command tree.
  static CommandLine commandLine() {
    return commandLine(Commands.ALL.keySet());
  }

  /// What reads these arguments; tests give it writers of their own.
  static CommandLine commandLine(String[] arguments) {
    return commandLine(Commands.namedIn(arguments));
  }

  /// Only these commands and what is below them.
  private static CommandLine commandLine(Set<String> names) {
    var root = new CommandLine(new Main());
    names.forEach(name -> root.addSubcommand(new CommandLine(Commands.ALL.get(name))));
    return Examples.shownBy(Values.readBy(root))
        .setExpandAtFiles(false) // `--param @name` is text
        .setUsageHelpAutoWidth(true)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setParameterExceptionHandler(Failures::ofUsage)
        .setExecutionExceptionHandler(Failures::ofCommand);
  }

  @Override
  public Target target() {
    return new Target(CliEnvironment.current(), config, apiAddress, databasePath, adminPath);
  }

  @Override
  public boolean isCorrosionCompat() {
    return asCorrosion;
  }

  /// Takes the version from the jar's manifest; classes that run outside a jar have none.
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = Main.class.getPackage().getImplementationVersion();
      return new String[] {"verdigris " + Objects.requireNonNullElse(version, "(not packaged)")};
    }
  }
}
