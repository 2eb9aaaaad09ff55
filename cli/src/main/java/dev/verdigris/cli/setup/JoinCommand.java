package dev.verdigris.cli.setup;

import dev.verdigris.admin.MemberReply;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.GlobalOptions;
import dev.verdigris.config.Config;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.pki.Applicant;
import dev.verdigris.pki.Endpoint;
import dev.verdigris.pki.Enrollment;
import dev.verdigris.pki.Enrollment.Membership;
import dev.verdigris.pki.JoinToken;
import dev.verdigris.pki.PkiConfig;
import dev.verdigris.pki.PkiException;
import dev.verdigris.pki.PkiFiles;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Sets up and starts a further node of a cluster. Idempotent, so that it can run at every boot.
@Command(
    name = "join",
    description =
        "Join a cluster with a token, unless this host is already a member, and start the node.")
public final class JoinCommand implements Callable<Integer> {
  static final String REVOKED = Enrollment.REVOKED;

  private static final String TOKEN_VARIABLE = "VERDIGRIS_JOIN_TOKEN";
  private static final long RETRY_MILLIS_MIN = 500;
  private static final long RETRY_MILLIS_MAX = 8_000;

  @Parameters(
      paramLabel = "TOKEN",
      arity = "0..1",
      description =
          "The token from `init` or `join-token create` (default: the variable "
              + TOKEN_VARIABLE
              + "). With -, it is read from standard input. As an argument, other users of the host"
              + " can see it.")
  private @Nullable String tokenText;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "Read the token from this file.")
  private @Nullable Path tokenFile;

  @Option(
      names = "--via",
      paramLabel = "HOST[:PORT]",
      description =
          "The address of any member, which is tried before those in the token. Repeatable. All"
              + " addresses of a DNS name are tried.")
  private List<String> via = new ArrayList<>();

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description = "How long to wait for a signer, and then for a peer (default: 10m).")
  private String timeout = "10m";

  @Mixin private HostOptions host = new HostOptions();

  @Option(
      names = "--force",
      description =
          "Replace an edited configuration file, and keep a copy. On a node that has joined before,"
              + " replace its certificate and keep its settings.")
  private boolean force;

  @Spec private CommandSpec spec;

  /// Whether the address in this host's certificate is no longer one of its own.
  private boolean hasMoved;

  /// Whether this host's disk is a copy of another member's, so that it needs its own identity.
  private boolean isCopy;

  JoinCommand() {}

  @Override
  public Integer call()
      throws IOException, TlsException, PkiException, AgentException, InterruptedException {
    Duration limit = TokenOptions.duration("--timeout", timeout);
    var setup = new HostSetup(spec, host);
    PkiFiles pki = setup.pki();
    Membership membership = Enrollment.membership(pki);
    Optional<Config> config = setup.memberConfig();
    Applicant previous =
        membership == Membership.NONE ? null : Enrollment.applicantOf(pki, gossipPort(config));
    if (previous != null && config.isPresent()) {
      hasMoved = host.hasLostAddress(previous, config.get());
      isCopy = host.isCopy(pki, previous, config.get());
    }
    if (membership == Membership.REVOKED && !force && !isCopy) {
      throw new CommandFailedException(REVOKED);
    }
    String missingToken =
        "specify a join token as the argument, with --token-file or in " + TOKEN_VARIABLE;
    if (isCopy && !force) {
      String copy = describeCopy(Objects.requireNonNull(previous), setup.layout());
      // Each host of the image would have the signer's keys, or the settings of another host.
      if (Files.exists(pki.signer()) || !setup.isConfigGenerated()) {
        throw new CommandFailedException(copy);
      }
      missingToken =
          "this host has the files of the node %s, but is another host; to join under its own name, %s"
              .formatted(previous.name(), missingToken);
    } else if (hasMoved && !force) {
      String moved =
          "this host no longer has the address %s of its certificate. Restore that address, or "
              .formatted(Objects.requireNonNull(previous).endpoint().host());
      // With an ordinary token, a signer becomes a member. Without a person, that beats staying
      // down.
      boolean isUnattended = config.orElseThrow().get(PkiConfig.class).joinTokenFile() != null;
      if (Files.exists(pki.signer()) && !isUnattended) {
        throw new CommandFailedException(
            moved
                + "add --force and a signer token of another signer. If this is the only signer,"
                + " first run `verdigris ca add-signer --ca-key FILE` on another node");
      } else if (!setup.isConfigGenerated()) {
        throw new CommandFailedException(
            moved + "correct gossip.bind_addr, and add --force, --advertise and a token");
      }
      missingToken = moved + missingToken;
    }
    // A signer renews its own certificate when it starts, and there may be no other one to ask.
    boolean needsNoCertificate =
        membership == Membership.VALID
            || (membership == Membership.EXPIRED && Files.exists(pki.signer()));
    boolean isMember = needsNoCertificate && config.isPresent() && !force && !hasMoved && !isCopy;
    if (isMember) {
      confirmMembership(setup, pki, Objects.requireNonNull(previous));
    } else {
      JoinToken token = token().orElse(null);
      if (token == null) {
        throw new CommandFailedException(missingToken);
      }
      new ExistingDatabase(setup).checkForJoin(token);
      boolean wasSigner = Files.exists(pki.signer());
      enrollWithRetries(setup, token, previous, limit);
      setup.recordHost();
      if (wasSigner && !Files.exists(pki.signer())) {
        setup.report("This node is no longer a signer, because the token is no signer token.");
      }
      if (isCopy && Files.exists(pki.authorityKey())) {
        setup.report(pki.authorityKey() + " is the CA's key. Delete it, once you have a backup.");
      }
    }
    boolean hasNewSettings = setup.writeConsulSettings();
    setup.start(!isMember || hasNewSettings, () -> awaitPeer(setup, limit));
    return ExitCode.OK;
  }

  static String describeCopy(Applicant original, NodeLayout layout) {
    return """
    this host has the keys of the node %1$s, but is another host; create machine images before \
    `init` or `join`. To set up this host, stop its node, and delete %2$s and all files %3$s*. If \
    it is that node after all, add --name %1$s\
    """
        .formatted(original.name(), layout.pki().directory(), layout.database());
  }

  static int gossipPort(Optional<Config> config) {
    return config
        .map(Config::gossip)
        .map(gossip ->
            Objects.requireNonNullElse(gossip.externalAddr(), gossip.bindAddr()).getPort())
        .orElse(Endpoint.DEFAULT_PORT);
  }

  /// Returns the token, with the addresses of `--via` in front of its own.
  private Optional<JoinToken> token() throws PkiException {
    String variable =
        GlobalOptions.of(spec).target().context().environment().getOrDefault(TOKEN_VARIABLE, "");
    JoinToken token;
    if (tokenText != null && tokenFile != null) {
      throw new CommandFailedException("specify either a token or --token-file");
    } else if (tokenText != null) {
      token = tokenText.equals("-") ? SecretInput.token(Path.of("-")) : JoinToken.parse(tokenText);
    } else if (tokenFile != null) {
      token = SecretInput.token(tokenFile);
    } else if (variable.isBlank()) {
      return Optional.empty();
    } else {
      token = JoinToken.parse(variable);
    }
    try {
      List<Endpoint> signers =
          Stream.concat(via.stream().map(Endpoint::parse), token.signers().stream()).toList();
      return Optional.of(new JoinToken(signers, token.pin(), token.secret()));
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailedException("--via: " + invalid.getMessage());
    }
  }

  /// A member needs neither a token nor a signer, but must not pass for a member of another cluster.
  private void confirmMembership(HostSetup setup, PkiFiles pki, Applicant node)
      throws IOException, TlsException, PkiException {
    Optional<JoinToken> token = Optional.empty();
    try {
      token = token();
      if (token.isPresent()) {
        Enrollment.requireSameCluster(pki, token.get(), new ExistingDatabase(setup).file());
      }
    } catch (PkiException | CommandFailedException failure) {
      if (token.isPresent() && failure instanceof PkiException known && known.isRejection()) {
        throw known;
      }
      setup.report("Ignoring the token: " + failure.getMessage());
    }
    setup.confirmMember(node, "add --force to change its name or address");
    if (token.isPresent() && !Files.exists(pki.signer())) {
      setup.report(
          "It has not used the token. To make it a signer, run `verdigris ca add-signer`.");
    }
  }

  private void enrollWithRetries(
      HostSetup setup, JoinToken token, @Nullable Applicant previous, Duration limit)
      throws IOException, TlsException, PkiException, InterruptedException {
    long start = System.nanoTime();
    String reported = null;
    for (long delay = RETRY_MILLIS_MIN; ; delay = Math.min(2 * delay, RETRY_MILLIS_MAX)) {
      try {
        enroll(setup, token, previous);
        return;
      } catch (PkiException | SocketException | UnknownHostException failure) {
        if (failure instanceof PkiException known && !known.isTemporary()) {
          throw known;
        }
        if (Duration.ofNanos(System.nanoTime() - start).plusMillis(delay).compareTo(limit) > 0) {
          throw new CommandFailedException(
              "could not join within " + timeout + ": " + FailureReason.of(failure));
        }
        if (!Objects.equals(failure.getMessage(), reported)) {
          reported = FailureReason.of(failure);
          setup.report("Retrying: " + reported);
        }
        Thread.sleep(ThreadLocalRandom.current().nextLong(delay / 2, delay));
      }
    }
  }

  private void enroll(HostSetup setup, JoinToken token, @Nullable Applicant previous)
      throws IOException, TlsException, PkiException {
    Applicant node = applicant(previous, token);
    if (token.signers().equals(List.of(node.endpoint()))) {
      throw new CommandFailedException(
          node.endpoint()
              + " is the address of the token's only signer; specify another address with"
              + " --advertise, or another member with --via");
    }
    PkiFiles pki = setup.pki();
    var database = new ExistingDatabase(setup);
    Enrollment.requireSameCluster(pki, token, database.file());
    database.checkClusterId(token);
    if (!via.isEmpty()) { // Otherwise the signer is reached by the name in its certificate.
      Enrollment.requireResolvableSigner(token);
    }
    if (previous != null && !force && !isCopy && Enrollment.isRevokedAtSigner(pki, token)) {
      throw new CommandFailedException(REVOKED);
    }
    if (previous != null && setup.memberConfig().isPresent() && !setup.isConfigGenerated()) {
      admit(pki, node, token, database);
      HostSetup.transferOwnership(pki);
      setup.report("The configuration is unchanged.");
    } else {
      ConfigText config = setup.prepare(node, force);
      Enrollment.Admission admission = admit(setup.layout().pki(), node, token, database);
      if (isCopy) {
        Files.deleteIfExists(setup.layout().adminToken());
      }
      setup.writeConfig(
          config, admission.signer(), admission.peers(), node.equals(previous), false);
    }
    setup.report(
        "Received a certificate for the node " + node.name() + " at " + node.endpoint() + ".");
    if (isCopy && previous != null) {
      setup.report(
          "This host had the files of the node %1$s, and now has its own identity. If %1$s no longer exists, remove it with `verdigris node remove`. Create machine images before `join`."
              .formatted(previous.name()));
    }
    if (hasMoved && previous != null && !node.equals(previous)) {
      setup.report(
          "If other settings, such as api.bind_addr, have the previous address "
              + previous.endpoint().host()
              + ", correct them.");
    }
  }

  private Applicant applicant(@Nullable Applicant previous, JoinToken token)
      throws IOException, PkiException {
    if (previous != null && !isCopy && !hasMoved) {
      return host.applicantLike(previous);
    }
    List<Endpoint> signers =
        host.detectsAddress() ? Enrollment.usableAddresses(token) : token.signers();
    if (previous == null) {
      return host.applicant(signers);
    }
    return isCopy
        ? host.applicantForCopy(previous, signers)
        : host.applicantAfterMove(previous, signers);
  }

  private Enrollment.Admission admit(
      PkiFiles pki, Applicant node, JoinToken token, ExistingDatabase database)
      throws IOException, PkiException, TlsException {
    Enrollment.Admission admission = Enrollment.join(pki, node, token);
    if (isCopy) {
      database.endCopiedActor();
    } else {
      database.endSolitaryActor();
    }
    if (!Files.exists(database.file())) { // also on a host that has joined before
      Enrollment.assignClusterId(pki, admission.clusterId());
    }
    return admission;
  }

  private static boolean isRevoked(HostSetup setup) {
    try {
      return Enrollment.membership(setup.pki()) == Membership.REVOKED;
    } catch (IOException | PkiException | TlsException unreadable) {
      throw new CommandFailedException(FailureReason.of(unreadable));
    }
  }

  private void awaitPeer(HostSetup setup, Duration limit) {
    long start = System.nanoTime();
    while (setup.members().orElse(List.of()).stream().noneMatch(JoinCommand::hasResponded)) {
      if (isRevoked(setup)) { // a node that was down learns this from a signer
        throw new CommandFailedException(REVOKED);
      }
      if (Duration.ofNanos(System.nanoTime() - start).compareTo(limit) > 0) {
        throw new CommandFailedException(
            "the node has met no peer within "
                + timeout
                + ", and keeps trying; check that UDP and TCP traffic to the"
                + " gossip port is allowed, and run `verdigris doctor`");
      }
      LockSupport.parkNanos(Duration.ofMillis(RETRY_MILLIS_MIN).toNanos());
    }
    setup.report("Joined the cluster.");
  }

  /// A node lists the members of its previous run at once, each with up to one stored round-trip time.
  private static boolean hasResponded(MemberReply member) {
    return member.roundTripMillis() != null && member.roundTripMillis().size() > 1;
  }
}
