package dev.verdigris.cli.setup;

import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.GlobalOptions;
import dev.verdigris.config.Config;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.pki.Applicant;
import dev.verdigris.pki.Enrollment;
import dev.verdigris.pki.JoinToken;
import dev.verdigris.pki.LostCluster;
import dev.verdigris.pki.PkiException;
import dev.verdigris.pki.PkiFiles;
import dev.verdigris.pki.TokenLimits;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// Sets up and starts the first node of a cluster, which is also its first signer.
@Command(
    name = "init",
    description =
        "Create a cluster with mutual TLS, start its first node, and print the command with which"
            + " other hosts join.")
public final class InitCommand implements Callable<Integer> {
  @Mixin private HostOptions host = new HostOptions();
  @Mixin private TokenOptions token = new TokenOptions();
  @Mixin private RecoveryOptions recovery = new RecoveryOptions();

  @Option(names = "--force", description = "Replace an edited configuration file, and keep a copy.")
  private boolean force;

  @Option(
      names = "--if-needed",
      description =
          "If this host is already a member of a cluster, only start its node, and print no token.")
  private boolean ifNeeded;

  @Spec private CommandSpec spec;

  InitCommand() {}

  @Override
  public Integer call()
      throws IOException, TlsException, PkiException, AgentException, InterruptedException {
    var setup = new HostSetup(spec, host);
    PkiFiles pki = setup.pki();
    var database = new ExistingDatabase(setup);
    Optional<Config> present = setup.memberConfig();
    if (ifNeeded && present.isPresent() && Files.exists(pki.node())) {
      return confirmMember(setup, present);
    }
    if (Files.exists(pki.authority()) || Files.exists(pki.authorityKey())) {
      throw new CommandFailedException(
          "this host already belongs to a cluster; in a script, add --if-needed. Add hosts with"
              + " `verdigris join-token create`, or give up its keys, data and users to create"
              + " another cluster: move "
              + pki.directory()
              + " and all files "
              + database.file()
              + "* to another directory");
    }
    database.checkForInit();
    TokenLimits limits = token.limits();
    Applicant first = host.applicant(List.of());
    recovery.check(
        setup.layout().config(), GlobalOptions.of(spec).target().context().environment());
    ConfigText config = setup.prepare(first, force);
    LostCluster lost = recovery.restore(setup, spec.commandLine().getErr());
    if (!recovery.restores()) {
      database.endSolitaryActor();
    }
    JoinToken created =
        lost == null
            ? Enrollment.init(setup.layout().pki(), first, limits)
            : Enrollment.init(setup.layout().pki(), first, limits, lost);
    setup.writeConfig(config, first.endpoint(), List.of(), false, true);
    setup.recordHost();
    setup.writeConsulSettings();
    setup.report(
        "Once the node runs, `"
            + setup.program()
            + " console` opens the web console. Sign in with that token.");
    if (lost == null && host.regional == null && !host.isFromConsul) {
      reportFirstSteps(setup);
    }
    setup.report(
        (lost == null ? "Created a" : "Recovered the")
            + " cluster with the node "
            + first.name()
            + " at "
            + first.endpoint()
            + ". Back up "
            + setup.layout().pki().authorityKey()
            + ", the CA's key."
            + (lost == null
                ? ""
                : "\nThe services of the lost hosts were removed; register them again."));
    startAndInvite(setup, created);
    return ExitCode.OK;
  }

  /// Starts the node, and prints the join command: for a person as the last output, even if the start
  /// fails, and for a script at once.
  private void startAndInvite(HostSetup setup, JoinToken created)
      throws IOException, InterruptedException, AgentException {
    var isPrinted = new AtomicBoolean();
    Runnable invitation =
        () -> {
          if (!isPrinted.getAndSet(true)) {
            printJoinCommand(setup, created);
          }
        };
    if (!GlobalOptions.of(spec).isForPerson()) {
      invitation.run();
    }
    try {
      // Without a service, the node runs in this process until it is stopped.
      setup.start(true, setup.hasService() ? () -> {} : invitation);
    } finally {
      invitation.run();
    }
  }

  private void printJoinCommand(HostSetup setup, JoinToken created) {
    setup.report(token.describe() + " To add a host, run this command on it:");
    PrintWriter out = spec.commandLine().getOut();
    out.print(
        setup.program()
            + " join "
            + (host.isFromConsul ? "--from-consul " : "")
            + created.text()
            + "\n");
    out.flush();
  }

  private int confirmMember(HostSetup setup, Optional<Config> config)
      throws IOException, TlsException, PkiException, AgentException, InterruptedException {
    token.limits(); // Invalid options fail as they do in the first run.
    Applicant node = Enrollment.applicantOf(setup.pki(), JoinCommand.gossipPort(config));
    if (Enrollment.membership(setup.pki()) == Enrollment.Membership.REVOKED) {
      throw new CommandFailedException(JoinCommand.REVOKED);
    }
    if (host.isCopy(setup.pki(), node, config.orElseThrow())) {
      throw new CommandFailedException(JoinCommand.describeCopy(node, setup.layout()));
    }
    setup.confirmMember(node, "run `verdigris join --force` to change its name or address");
    if (recovery.restores()) {
      setup.report("It keeps its data; to replace that, use `verdigris restore`.");
    }
    setup.start(setup.writeConsulSettings(), () -> {});
    return ExitCode.OK;
  }

  /// Reports the two ways in which the new cluster is stricter than a development cluster.
  private static void reportFirstSteps(HostSetup setup) {
    setup.report(
        "The HTTP and Consul APIs require a token. `verdigris user add NAME --role read` prints"
            + " one that works on all hosts.");
    setup.report(
        "To replicate a table, define it in a file in "
            + setup.layout().schema()
            + " on every host. By default, a CREATE TABLE statement affects only one node.");
  }
}
