package dev.verdigris.cli.demo;

import dev.verdigris.cli.input.Inputs;
import dev.verdigris.cli.input.Table;
import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.NodeFailedException;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.output.Terminal;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.CliEnvironment;
import dev.verdigris.client.ClientException;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// Demonstrates service discovery and replication on a local cluster. It succeeds only if every node
/// reports each failure in DNS and all nodes converge.
@Command(
    name = "demo",
    description =
        "Show service discovery and replication on three local nodes, while services and nodes"
            + " fail.")
public final class DemoCommand extends CliCommand implements Callable<Integer> {
  @Option(
      names = "--input",
      paramLabel = "FILE",
      description =
          "Data to replicate, as CSV with a header or as NDJSON (default: this machine's service"
              + " and package lists).")
  private @Nullable Path input;

  @Option(names = "--keep", description = "Leave the nodes running and print example commands.")
  private boolean keep;

  DemoCommand() {}

  @Override
  public Integer call() throws IOException, TlsException, InterruptedException {
    long start = System.nanoTime();
    List<Table> tables = input == null ? Inputs.fromSystemFiles() : List.of(Inputs.read(input));
    var progress = new Progress(err(), Terminal.isStandardError());
    try (var cluster = LocalCluster.prepare(Demo.NODES, Demo.schema(tables), keep)) {
      var demo = new Demo(cluster, tables, Demo.Size.DEFAULT, progress);
      boolean converged = runDemo(cluster, demo, start);
      if (keep && !cluster.isClosed()) {
        cluster.keep();
        printExamples(cluster, tables.getFirst());
      }
      return converged ? ExitCode.OK : ExitCode.SOFTWARE;
    }
  }

  private boolean runDemo(LocalCluster cluster, Demo demo, long start)
      throws IOException, InterruptedException {
    try {
      return demo.run(start, out());
    } catch (ClientException | NodeFailedException | IOException | UncheckedIOException failure) {
      if (cluster.isClosed()) {
        return false; // The nodes stopped because this process is shutting down.
      }
      if (!(failure instanceof NodeFailedException)) {
        cluster.nodes().forEach(NodeProcess::requireRunning);
      }
      throw failure;
    }
  }

  private void printExamples(LocalCluster cluster, Table table) {
    String program = CliEnvironment.launcher();
    String first = program + " -c " + cluster.nodes().getFirst().files().config();
    String last = program + " -c " + cluster.nodes().getLast().files().config();
    PrintWriter out = out();
    out.print(
        """

        The nodes are still running, with their data in %s. Try:
            %s query --columns 'SELECT * FROM "%s" LIMIT 5'
            %s exec "INSERT INTO probe (id, writer) VALUES (-1, 'me')"
            %s query "SELECT * FROM probe WHERE id = -1"
            %s query --watch "SELECT writer, count(*) FROM probe GROUP BY writer"
            %s members
            %s service register --name web --port 9000
            dig @127.0.0.1 -p %s web.service.consul SRV
        To stop them and delete their data:
            %s
        """
            .formatted(
                cluster.directory(),
                first,
                table.name(),
                first,
                last,
                last,
                first,
                first,
                cluster.nodes().getLast().dns().getPort(),
                cluster.stopCommand()));
    out.flush();
  }
}
