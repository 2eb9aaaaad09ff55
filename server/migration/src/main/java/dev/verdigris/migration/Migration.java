package dev.verdigris.migration;

import dev.verdigris.config.ConfigException;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.component.ConsulSetup;
import dev.verdigris.discovery.dns.DnsConfig;
import dev.verdigris.discovery.dns.Network;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The steps of a move from Consul, on one host. A step that cannot proceed throws [MigrationException].
public final class Migration {
  /// The operator's choices for a take-over or its undo.
  ///
  /// @param agentFiles the Consul agent's configuration files and directories
  /// @param command stops or starts the agent; null if the operator does
  /// @param isInterrupted whether the operator has pressed Ctrl-C
  public record HostOptions(
      List<Path> agentFiles,
      @Nullable String command,
      boolean isDryRun,
      BooleanSupplier isInterrupted) {}

  private final NodeLocator locator;
  private final Map<String, String> environment;
  private final Report report;
  private final Consumer<String> progressLines;

  /// @param environment may have the variables with which Consul's own command finds the agent
  /// @param reportLines receives what a step has found or changed
  /// @param progressLines receives a line every few seconds during a long step
  public Migration(
      NodeLocator locator,
      Map<String, String> environment,
      Consumer<String> reportLines,
      Consumer<String> progressLines) {
    this.locator = locator;
    this.environment = environment;
    this.report = new Report(reportLines);
    this.progressLines = progressLines;
  }

  /// Reports what a move would carry over and lose, and returns whether all losses are accepted. Needs
  /// no node.
  public boolean check(List<Path> agentFiles, Predicate<Loss> accepted)
      throws IOException, TlsException {
    ConsulAgent consul =
        ConsulAgent.read(ConsulSetup.client(ConsulEnvironment.read(environment, null)));
    Findings found =
        MoveCheck.run(consul, AgentFiles.read(agentFiles), Set.of(), forwardNetworks(), progress());
    found.print(report, accepted);
    return found.losses().stream().allMatch(accepted);
  }

  private List<Network> forwardNetworks() throws IOException {
    if (Files.notExists(locator.configFile())) {
      return List.of();
    }
    try {
      return locator
          .readConfig()
          .get(DiscoveryConfig.class)
          .frontEnd(DnsConfig.class)
          .forwardNetworks();
    } catch (ConfigException unusable) {
      progressLines.accept("Ignoring the node's configuration: " + unusable.getMessage());
      return List.of();
    }
  }

  /// Copies the data of the whole datacenter, and returns the number of conflicts.
  public int importData(ImportOptions options) throws IOException, TlsException {
    LocalNode node = LocalNode.of(locator);
    return new ClusterImport(
            ConsulAgent.read(consulBeside(node)), node, options, report, progress())
        .run()
        .conflicts();
  }

  /// Reports the differences between Consul's responses and the node's, and returns their number.
  public int compare() throws IOException, TlsException, InterruptedException {
    LocalNode node = LocalNode.of(locator);
    ConsulAgent consul = ConsulAgent.read(consulBeside(node));
    ConsulAcls.requireFullView(consul);
    var comparison = new Comparison(consul.api(), node);
    var differences = new ArrayList<>(comparison.ofCatalog());
    differences.addAll(comparison.ofQueries());
    differences.addAll(comparison.ofKeys(progress()));
    differences.forEach(report::line);
    return differences.size();
  }

  /// Moves this host's registrations and ports from its Consul agent to the node.
  ///
  /// @param undoCommand the command line that moves this host back, for the report
  public void takeOver(HostOptions options, Predicate<Loss> accepted, String undoCommand)
      throws IOException, TlsException, InterruptedException {
    new TakeOver(hostMove(options), accepted, undoCommand).run();
  }

  /// Returns the ports, the registrations and the changed keys to Consul.
  public void undoTakeOver(HostOptions options)
      throws IOException, TlsException, InterruptedException {
    new TakeOverUndo(hostMove(options)).run();
  }

  /// Makes this host's move final.
  public void finish() throws IOException {
    Cleanup.run(LocalNode.of(locator), report);
  }

  private HostMove hostMove(HostOptions options) throws IOException, TlsException {
    LocalNode node = LocalNode.of(locator);
    return new HostMove(
        node,
        consulBeside(node),
        AgentFiles.read(options.agentFiles()),
        options.command(),
        options.isDryRun(),
        report,
        progress(),
        options.isInterrupted());
  }

  private ConsulClient consulBeside(LocalNode node) throws TlsException {
    return ConsulSetup.client(
        ConsulEnvironment.read(environment, node.config().get(ConsulConfig.class)));
  }

  private Progress progress() {
    return new Progress(progressLines);
  }
}
