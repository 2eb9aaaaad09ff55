package dev.verdigris.cli;

import dev.verdigris.cli.agent.LibraryPreloader;
import dev.verdigris.cli.agent.NodeLauncher;
import dev.verdigris.cli.support.ApiAddress;
import dev.verdigris.cli.support.CliEnvironment;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.GlobalOptions;
import dev.verdigris.cli.support.Target;
import dev.verdigris.config.Config;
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
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;

/// The `verdigris` command, which parses the command line and runs one subcommand.
///
/// The options defined here may appear before or after the subcommand.
@Command(
    name = "verdigris",
    description =
        "Service discovery without servers or a quorum. Every node serves DNS, Consul's HTTP API"
            + " and xDS from its own copy of a replicated SQLite database, which also stores your"
            + " tables.",
    mixinStandardHelpOptions = true,
    scope = ScopeType.INHERIT,
    versionProvider = Main.Version.class)
public final class Main extends CommandGroup implements GlobalOptions {
  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description =
          "Configuration file (default: /etc/verdigris/config.toml, or else"
              + " /etc/corrosion/config.toml).")
  private @Nullable Path config;

  @Option(
      names = "--gateway",
      scope = ScopeType.INHERIT,
      description =
          "Use this host's node of the global cluster, whose configuration is gateway/config.toml"
              + " next to the regional node's.")
  private boolean gateway;

  @Option(
      names = "--api-addr",
      paramLabel = "HOST:PORT",
      scope = ScopeType.INHERIT,
      description =
          "Address of the node's HTTP API (default: $"
              + Target.API_VARIABLE
              + ", or the first address in api.bind_addr).")
  private @Nullable ApiAddress apiAddress;

  @Option(
      names = "--db-path",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "Path of the node's database (default: db.path).")
  private @Nullable Path databasePath;

  @Option(
      names = "--admin-path",
      paramLabel = "SOCKET",
      scope = ScopeType.INHERIT,
      description =
          "Path of the node's admin socket (default: $"
              + Target.ADMIN_VARIABLE
              + ", or admin.uds_path).")
  private @Nullable Path adminPath;

  @Option(
      names = "--corrosion-compat",
      scope = ScopeType.INHERIT,
      description =
          "Format informational messages like Corrosion: on standard output, with a corrosion"
              + " prefix. With agent, convert a Corrosion database at db.path.")
  private boolean corrosionCompat;

  Main() {}

  /// Runs one command and exits with its exit code.
  public static void main(String[] args) {
    AddressCachePolicy.apply();
    NodeLauncher node = AgentArguments.parse(args);
    // Always write UTF-8, regardless of locale, so that a query prints the bytes that are stored in
    // the database.
    var standardOutput = new StandardOutput();
    var out = new PrintWriter(new OutputStreamWriter(standardOutput, StandardCharsets.UTF_8));
    int exitCode = node == null ? commandLine(args).setOut(out).execute(args) : run(node, out);
    out.flush();
    if (standardOutput.problem() != null) {
      System.err.println("verdigris: cannot write the output: " + standardOutput.problem());
      exitCode = ExitCode.SOFTWARE;
    }
    // `System.exit` requests a logger, and loading the logging backend accounts for a third of a
    // short command's run time. A successful command leaves no threads running, so it can simply
    // return.
    if (exitCode != 0) {
      System.exit(exitCode);
    }
  }

  private static int run(NodeLauncher node, PrintWriter out) {
    var libraries = LibraryPreloader.start();
    System.getLogger(Main.class.getName()); // initializes logging
    libraries.markLoggingReady();
    try {
      node.run(out);
      return ExitCode.OK;
    } catch (Exception failure) {
      return ErrorReporter.reportFailure(
          failure, out, new PrintWriter(System.err, true, System.err.charset()), false);
    } finally {
      libraries.await();
    }
  }

  /// Returns the complete command tree.
  static CommandLine commandLine() {
    return commandLine(Commands.ALL.keySet());
  }

  /// Returns the parser for these arguments. Tests replace its output writers.
  static CommandLine commandLine(String[] arguments) {
    return commandLine(Commands.requiredFor(arguments))
        .setAllowOptionsAsOptionParameters(HyphenatedText.isAttachedToOption(arguments));
  }

  /// Returns a parser with only the given top-level commands and their subcommands.
  private static CommandLine commandLine(Set<String> names) {
    var root = new CommandLine(new Main());
    names.forEach(name -> root.addSubcommand(new CommandLine(Commands.ALL.get(name))));
    HelpText.shorten(root);
    return Examples.addTo(OptionConverters.registerWith(root))
        .setExpandAtFiles(false) // `--param @name` is a literal value
        .setUsageHelpAutoWidth(true)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionStrategy(Main::execute)
        .setParameterExceptionHandler(ErrorReporter::reportUsageError)
        .setExecutionExceptionHandler(ErrorReporter::reportFailure);
  }

  private static int execute(ParseResult parsed) {
    HyphenatedText.rejectAccidentalHelp(parsed);
    return new CommandLine.RunLast().execute(parsed);
  }

  @Override
  public Target target() {
    Path file = gateway ? gatewayConfig(config) : config;
    return new Target(CliEnvironment.current(), file, apiAddress, databasePath, adminPath);
  }

  static Path gatewayConfig(@Nullable Path regional) {
    return Objects.requireNonNullElse(regional, Config.DEFAULT_FILE).resolveSibling(GATEWAY_CONFIG);
  }

  @Override
  public @Nullable Target regionalTarget() {
    return gateway ? new Target(CliEnvironment.current(), config, null, null, null) : null;
  }

  @Override
  public boolean isCorrosionCompat() {
    return corrosionCompat;
  }

  /// Reads the version from the jar manifest. There is none when the classes are not packaged.
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = Main.class.getPackage().getImplementationVersion();
      return new String[] {"verdigris " + Objects.requireNonNullElse(version, "(not packaged)")};
    }
  }
}
