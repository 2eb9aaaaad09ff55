package dev.verdigris.cli.setup;

import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.config.Config;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.pki.Applicant;
import dev.verdigris.pki.Endpoint;
import dev.verdigris.pki.Enrollment;
import dev.verdigris.pki.JoinToken;
import dev.verdigris.pki.PkiConfig;
import dev.verdigris.pki.PkiException;
import dev.verdigris.pki.PkiFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Sets up and starts a further node of a cluster.
@Command(name = "join", description = "Join a cluster with a token, and start the node.")
public final class JoinCommand implements Callable<Integer> {
  private static final int INPUT_BYTES_MAX = 4_096;

  @Parameters(
      paramLabel = "TOKEN",
      description =
          "The token from `init` or `join-token create`. With -, it is read from standard input,"
              + " which hides it from other users of the host.")
  private String tokenText = "";

  @Mixin private HostOptions host = new HostOptions();

  @Option(
      names = "--force",
      description =
          "Replace an edited configuration file, and keep a copy. On a node that has joined before,"
              + " replace only its certificate.")
  private boolean force;

  @Spec private CommandSpec spec;

  JoinCommand() {}

  @Override
  public Integer call()
      throws IOException, TlsException, PkiException, AgentException, InterruptedException {
    JoinToken token = JoinToken.parse(tokenText.equals("-") ? readInput() : tokenText);
    var setup = new HostSetup(spec, host);
    Optional<Config> member = setup.memberConfig();
    PkiFiles pki =
        member.map(config -> config.get(PkiConfig.class).files()).orElse(setup.layout().pki());
    if (Files.exists(pki.authorityKey())) {
      throw new CommandFailedException(
          "this host is the signer of a cluster, because it has "
              + pki.authorityKey()
              + "; run `verdigris join` on another host");
    }
    if (member.isPresent() && Files.exists(pki.node())) {
      rejoin(setup, member.get().gossip(), pki, token);
    } else {
      Applicant node = host.applicant(token.signer());
      if (node.endpoint().equals(token.signer())) {
        throw new CommandFailedException(
            node.endpoint() + " is the signer's address; specify another with --advertise");
      }
      ConfigText config = setup.prepare(node, force);
      List<Endpoint> peers = Enrollment.join(setup.layout().pki(), node, token);
      setup.writeConfig(config.render(token.signer(), peers));
      setup.report(
          "Joined the cluster as the node " + node.name() + " at " + node.endpoint() + ".");
    }
    setup.start();
    return ExitCode.OK;
  }

  private void rejoin(HostSetup setup, Config.Gossip gossip, PkiFiles pki, JoinToken token)
      throws IOException, TlsException, PkiException {
    if (!force) {
      throw new CommandFailedException(
          "this host has already joined a cluster; add --force to replace its certificate");
    }
    int port = Objects.requireNonNullElse(gossip.externalAddr(), gossip.bindAddr()).getPort();
    Applicant node = host.applicantLike(Enrollment.applicantOf(pki, port));
    Enrollment.join(pki, node, token);
    HostSetup.transferOwnership(pki);
    setup.report(
        "Replaced the certificate of "
            + node.name()
            + " at "
            + node.endpoint()
            + ". The configuration is unchanged.");
  }

  private static String readInput() throws IOException {
    byte[] input = System.in.readNBytes(INPUT_BYTES_MAX);
    boolean isUtf16 = input.length > 1 && (input[0] & 0xfe) == 0xfe; // a byte-order mark
    return new String(input, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
  }
}
