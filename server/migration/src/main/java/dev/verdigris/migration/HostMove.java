package dev.verdigris.migration;

import dev.verdigris.consul.ConsulClient;
import dev.verdigris.discovery.model.Check;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a take-over and its undo share.
///
/// @param command stops or starts the agent; null if the operator does
/// @param isInterrupted whether the operator has pressed Ctrl-C
record HostMove(
    LocalNode node,
    ConsulClient consul,
    AgentFiles files,
    @Nullable String command,
    boolean isDryRun,
    Report report,
    Progress progress,
    BooleanSupplier isInterrupted) {
  /// Bounds both the time for which a port is unanswered, and the changes that a copy can miss.
  static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  interface Condition {
    boolean holds() throws IOException;
  }

  /// Polls a condition, and returns false after the time limit or Ctrl-C.
  boolean await(Duration limit, Condition condition) throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (!condition.holds()) {
      if (isInterrupted.getAsBoolean() || System.nanoTime() - start > limit.toNanos()) {
        return false;
      }
      Thread.sleep(POLL_INTERVAL);
    }
    return true;
  }

  void requireNotInterrupted() {
    if (isInterrupted.getAsBoolean()) {
      throw new MigrationException("interrupted before the Consul agent was stopped");
    }
  }

  /// Starts the command, or asks the operator.
  ///
  /// @return supplies the command's exit status, which is 0 until it has failed
  IntSupplier request(String verb) throws IOException {
    if (command == null) {
      report.line(verb + " the Consul agent now.");
      return () -> 0;
    }
    Process process = new ProcessBuilder("sh", "-c", command).inheritIO().start();
    return () -> process.isAlive() ? 0 : process.exitValue();
  }

  /// Returns the start of an error message, which is empty unless the command has failed.
  static String commandFailure(int exitStatus) {
    return exitStatus == 0
        ? ""
        : "the command of --exec has exited with status " + exitStatus + ", and ";
  }

  ClusterImport.Result importData(ConsulAgent agent, boolean writesBack) throws IOException {
    return new ClusterImport(
            agent,
            node,
            new ImportOptions(isDryRun, false, writesBack, List.of()),
            report,
            progress)
        .run();
  }

  /// Removes from the node what it has taken over, so that the mirrored instances apply again.
  ///
  /// @param isRemovable selects the services and checks that no file defines, by ID
  void returnToMirror(TakeOverFile file, Predicate<String> isRemovable) throws IOException {
    var nothing = new AgentState(Set.of(), Map.of(), Map.of(), Map.of(), List.of());
    file.apply("");
    CopiedSecrets.of(node.config()).delete(CopiedSecrets.HTTPS);
    new AgentCopy(nothing, AgentState.ofNode(node), node.api()).removeUnwanted(isRemovable);
    if (isRemovable.test(Check.NODE_MAINTENANCE_ID)) {
      node.api().put("agent/maintenance?enable=false", null);
    }
  }
}
