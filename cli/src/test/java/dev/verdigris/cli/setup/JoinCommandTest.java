package dev.verdigris.cli.setup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.agent.Agent;
import dev.verdigris.cli.Cli;
import dev.verdigris.config.BackupConfig;
import dev.verdigris.config.Config;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Sets up hosts with `init` and `join`, and runs their nodes in this process.
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT) // each test has its own nodes, and mostly waits for them
class JoinCommandTest {
  /// Several nodes share this host, so they cannot use the default ports of service discovery.
  private static final Map<String, String> NO_FIXED_PORTS =
      Map.of(
          "VERDIGRIS__DISCOVERY__CONSUL_API_ADDR", "127.0.0.1:0",
          "VERDIGRIS__DISCOVERY__DNS_ADDR", "127.0.0.1:0");

  private final Map<String, Agent> agents = new HashMap<>();

  @TempDir private Path directory;

  @AfterEach
  void stopNodes() {
    agents.values().forEach(Agent::close);
  }

  @Test
  void initNamesTheCommandThatOpensTheConsole() {
    String[] init = {"init", "--no-start", "--advertise", "127.0.0.1:1", "--api-addr", "0.0.0.0:2"};
    assertThat(execute("a", 0, init).err()).contains("`verdigris console`");
  }

  @Test
  void initExplainsHowToGetATokenAndAReplicatedTable() {
    assertThat(execute("a", 0, "init", "--no-start", "--advertise", "127.0.0.1:1").err())
        .contains("verdigris user add", config("a").resolveSibling("schema") + " on every host");
  }

  @Test
  void initEnablesBackupsThatAnAppendedSectionRedirects() throws Exception {
    assertThat(execute("a", 0, "init", "--no-start", "--advertise", "127.0.0.1:1").err())
        .contains("7 daily backups", "[backup.s3]");
    String written = Files.readString(config("a"));
    Path folder = config("a").resolveSibling("data/backups");
    Duration day = Duration.ofDays(1);

    assertThat(backupsOf(written)).isEqualTo(new BackupConfig(folder, null, day, 7, true));
    assertThat(backupsOf(written + "[backup]\nkeep = 2"))
        .isEqualTo(new BackupConfig(folder, null, day, 2, true));
    assertThat(backupsOf(written + "[backup]\nfolder = '/b'"))
        .isEqualTo(new BackupConfig(Path.of("/b"), null, day, 7));
    assertThat(backupsOf(written + "[backup.s3]\nbucket = 'b'\ncredentials = 'role'").folder())
        .isNull();
    assertThatThrownBy(() -> backupsOf(written + "[backup]\nfoldr = '/b'"))
        .hasMessageContaining("backup.folder is missing");
  }

  private static BackupConfig backupsOf(String config) {
    return Config.parse(config, "config.toml", Map.of()).get(BackupConfig.class);
  }

  @Test
  void initIfNeededChangesNothingOrSaysWhyNot() throws IOException {
    String[] init = {"init", "--if-needed", "--no-start", "--name=a", "--advertise=127.0.0.1:1"};
    assertThat(execute("a", 0, init).err()).doesNotContain("Nothing changed.");
    String written = Files.readString(config("a"));

    Cli again = execute("a", 0, init);

    assertThat(again.out()).isEmpty();
    assertThat(again.err()).endsWith("\nNothing changed.\n");
    assertThat(failure("a", "init", "--if-needed", "--name=b")).contains("as the node a");
    assertThat(execute("a", 0, "init", "--if-needed", "--no-start", "--api-addr=127.0.0.1:9").err())
        .contains("set api.bind_addr");
    assertThat(config("a")).hasContent(written);
  }

  @Test
  @Tag("long")
  void savedTokenIsKeptWhileItFitsTheOptions() throws Exception {
    setUp("a", "init");
    start("a");
    Path file = directory.resolve("token");
    String[] create = {"join-token", "create", "--uses=unlimited", "--save=" + file};
    run("a", create);
    String first = Files.readString(file);

    assertThat(execute("a", 0, create).err()).isEqualTo("Nothing changed.\n");
    assertThat(file).hasContent(first);

    run("a", "join-token", "revoke", first.strip());
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    run("a", create);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-r-----");
    assertThat(file).content().startsWith("verdigris_join_").isNotEqualTo(first);
    assertThat(execute("a", 0, "join-token", "create", "--save=" + file).err())
        .contains("The previous one stays valid");
    assertThat(failure("a", "join-token", "create", "--save=" + config("a")))
        .contains("contains no join token");
  }

  @Test
  void nameOfAKubernetesSecretCannotBeAPath() {
    assertThat(failure("a", "join-token", "create", "--kubernetes-secret", "../a"))
        .contains("lowercase letters");
  }

  @Test
  @Tag("long")
  void secondNodeCannotUseTheSamePkiDirectory() throws Exception {
    setUp("a", "init");
    start("a");
    var variables = new HashMap<>(NO_FIXED_PORTS);
    variables.put("VERDIGRIS__DB__PATH", directory.resolve("other/state.db").toString());
    variables.put("VERDIGRIS__ADMIN__UDS_PATH", directory.resolve("other.sock").toString());
    variables.put("VERDIGRIS__GOSSIP__BIND_ADDR", "127.0.0.1:" + ReservedPort.reserve().number());
    variables.put("VERDIGRIS__API__BIND_ADDR", "127.0.0.1:0");

    assertThatThrownBy(() -> agents.put("b", Agent.start(Config.load(config("a"), variables))))
        .hasMessageContainingAll("another node is using", "pki.directory");
  }

  @Test
  @Tag("long")
  void joinedNodesReplicateRenewAndExcludeARevokedNode() throws Exception {
    String token = setUp("a", "init", "--uses", "2").strip().replace("verdigris join ", "");
    start("a");
    setUp("b", "join", token);
    setUp("c", "join", token);
    assertThat(failure("d", "join", token, "--advertise", "127.0.0.1:1")).contains("is used up");
    assertThat(config("d")).doesNotExist();
    start("b");
    start("c");
    insert("c", "before");
    awaitRow("a", "before");
    awaitRow("b", "before");
    assertThat(failure("b", "node", "revoke", "c")).contains("c is not down");
    assertThat(failure("a", "node", "revoke", "a")).contains("cannot revoke itself");

    Path certificate = directory.resolve("c/data/pki/node.pem");
    String first = Files.readString(certificate);
    run("c", "node", "renew");
    assertThat(Files.readString(certificate)).isNotEqualTo(first);

    // Node b is offline during the revocation, and learns of it by sync. So is c, which can learn
    // of it only from the signer.
    requireNonNull(agents.remove("b")).close();
    requireNonNull(agents.remove("a")).close();
    insert("c", "after");
    requireNonNull(agents.remove("c")).close();
    start("a");
    run("a", "node", "revoke", "c");
    start("b");
    await().until(() -> revocationCount("b") == 1);
    start("c");
    await().until(() -> problems("c").contains("certificate_invalid"));
    await()
        .until(() ->
            new Cli()
                    .execute(
                        "exec", "DELETE FROM notes WHERE 0", "--config", config("c").toString())
                != 0);
    assertThat(failure("c", "exec", "INSERT INTO notes VALUES ('rejected')"))
        .contains("was revoked and accepts no writes");
    await().until(() -> !run("b", "cluster", "members").contains(port("c")));
    insert("b", "of a member");
    awaitRow("a", "of a member");
    await().until(() -> !run("a", "cluster", "members").contains(port("c")));
    assertThat(rows("a") + rows("b")).doesNotContain("after");
    assertThat(failure("c", "node", "renew")).contains("was revoked");

    requireNonNull(agents.remove("c")).close();
    Files.writeString(config("c"), Files.readString(config("c")) + "[log]\nlevel = 'info'\n");
    String another = run("a", "join-token", "create", "--uses", "1");
    assertThat(failure("c", "join", another)).contains("was revoked; add --force");
    run("c", "join", "--force", "--no-start", another);
    assertThat(config("c")).content().contains("level = 'info'", port("b"));
    start("c");
    awaitRow("b", "after");
    insert("c", "of a member again");
    awaitRow("b", "of a member again");
  }

  @Test
  void gatewayTakesItsDefaultsFromTheRegionalNode() throws IOException {
    assertThat(failure("a", "--gateway", "init")).contains("a/config.toml");
    run(
        "a",
        "init",
        "--no-start",
        "--name=a",
        "--datacenter=eu",
        "--advertise=127.0.0.1:1",
        "--api-addr=0.0.0.0:3");

    assertThat(run("a", "--gateway", "init", "--no-start", "--advertise=127.0.0.1:1"))
        .startsWith("verdigris --gateway join ");

    assertThat(directory.resolve("a/gateway/config.toml"))
        .content()
        .contains("region = \"eu\"", "\nname = \"a\"", "bind_addr = \"127.0.0.1:2\"")
        .contains("\ndns_addr = []\n", "\nconsul_api_addr = []\n")
        .contains("https://127.0.0.1:3", "https://127.0.0.1:4", "a/data/gateway/state.db");
  }

  @Test
  @Tag("long")
  void oneMoreCommandPerGatewayConnectsTwoRegions() throws Exception {
    String[] command = {"--gateway", "init"};
    for (String region : List.of("eu", "us")) {
      setUp(region, "init", "--datacenter", region);
      start(region);
      command = setUp(region, command).strip().replace("verdigris ", "").split(" ", -1);
      start(region + "/gateway");
    }

    run("eu", "service", "register", "--name", "web", "--port", "80");

    String imported = "SELECT region, service FROM discovery_remote_services";
    await().until(() -> run("us", "query", imported).contains("eu|web"));
    await()
        .untilAsserted(() ->
            assertThat(run("us", "--gateway", "bridge", "status"))
                .containsPattern("eu\\W+current"));
    assertThat(run("eu", "--gateway", "bridge", "release", "discovery-export")).contains("nothing");
    assertThat(failure("eu", "--gateway", "bridge", "held", "x")).contains("there is no bridge x");
    assertThat(failure("eu", "bridge", "status")).contains("add --gateway");
  }

  @Test
  @Tag("long")
  void joinWaitsForASignerHandsOutItsClusterAndCanBeRepeated() throws Exception {
    Path token =
        Files.writeString(
            directory.resolve("token"), "\ufeff" + setUp("a", "init", "--uses", "2") + "\r\n");
    String file = "--token-file=" + token;
    assertThat(failure("b", "join", file, "--timeout", "2s"))
        .contains("Retrying: no response", "could not join within 2s");
    start("a");
    run("a", "cluster", "set-id", "7");
    setUp("gone", "join", file);
    setUp(
        "b",
        "join",
        file,
        "--datacenter",
        "ams",
        "--via",
        "127.0.0.1:" + ReservedPort.reserve().number());
    String written = Files.readString(config("b"));
    assertThat(written)
        .contains("datacenter = \"ams\"", "bootstrap = [\"127.0.0.1" + port("a") + "]");
    start("b");

    assertThat(execute("b", 0, "join", file).err())
        .contains("already the node b", "has not used the token", "Joined the cluster");
    assertThat(config("b")).hasContent(written);
    assertThat(run("b", "cluster", "members")).contains("\"cluster_id\": 7");
    assertThat(failure("b", "join", "--name", "other")).contains("already joined as the node b");

    Files.writeString(config("b"), written + "a typo");
    String unused = run("a", "join-token", "create");
    assertThat(failure("b", "join", "--no-start", unused)).contains("config.toml");
    Files.writeString(config("b"), written);
    assertThat(execute("b", 0, "join", "--no-start", "--datacenter", "fra").err())
        .contains("stays in the datacenter ams");

    run("b", "node", "remove", "gone");
    assertThat(revocationCount("a")).isOne();
    requireNonNull(agents.remove("b")).close();
    await().until(() -> run("a", "cluster", "members").isBlank());
    assertThat(failure("a", "join", "--timeout", "1s")).contains("has met no peer");

    String foreign = setUp("other", "init").strip().replace("verdigris join ", "");
    start("other");
    assertThat(failure("b", "join", "--no-start", foreign)).contains("another cluster");
  }

  @Test
  @Tag("long")
  void certificateFromTheFutureIsReportedUntilASignerReplacesIt() throws Exception {
    String token = setUp("a", "init").strip().replace("verdigris join ", "");
    start("a");
    setUp("b", "join", token);
    requireNonNull(agents.remove("a")).close();
    Path file = directory.resolve("b/data/pki/node.pem");
    Credentials own = Credentials.load(file, file);
    X509Certificate early =
        CertificateAuthority.load(
                directory.resolve("a/data/pki/ca.pem"), directory.resolve("a/data/pki/ca.key"))
            .certifyNode(
                NodeSubject.of(own.certificate()).orElseThrow(),
                CertificateNames.of(own.certificate()),
                own.certificate().getPublicKey(),
                Instant.now().plus(Duration.ofDays(200)));
    CertificateFiles.writeCertificateAndKey(file, early, own.key());

    start("b");
    assertThat(problems("b")).contains("certificate_invalid", "is not valid until");
    assertThat(execute("b", 3, "doctor").out()).contains("is not valid until", "replaces");

    start("a");
    await().until(() -> run("a", "cluster", "members").contains(port("b")));
    assertThat(problems("b")).doesNotContain("certificate_invalid");
  }

  @Test
  @Tag("long")
  void rotationReachesTheOtherSignerAndAllNodes() throws Exception {
    String token = setUp("a", "init").strip().replace("verdigris join ", "");
    start("a");
    setUp("b", "join", run("a", "join-token", "create", "--signer"));
    setUp("c", "join", token);
    start("b");
    start("c");
    await()
        .until(() ->
            run("a", "ca", "status").contains("\"unreported\": []")
                && Stream.of("b", "c")
                    .map(this::port)
                    .allMatch(run("a", "cluster", "members")::contains));
    assertThat(failure("b", "ca", "rotate")).containsAnyOf("--ca-key", "try again");
    Path key = Files.copy(directory.resolve("a/data/pki/ca.key"), directory.resolve("offline.key"));

    run("a", "ca", "rotate");

    assertThat(failure("a", "ca", "rotate")).contains("in progress");
    await().until(() -> run("b", "ca", "status").contains("Root CA 2"));
    assertThat(failure("b", "ca", "rotate", "--ca-key", key.toString())).contains("in progress");
    await().until(() -> run("a", "ca", "status").contains("\"behind\": []"));
    for (String file : List.of("b/data/pki/signer.pem", "c/data/pki/node.pem")) {
      assertThat(CertificateFiles.readCertificates(directory.resolve(file)))
          .anyMatch(each -> each.getIssuerX500Principal().getName().contains("Root CA 2"));
    }
  }

  @Test
  void servicesOfAnotherClusterPreventJoinAndInit() throws Exception {
    String token = setUp("a", "init").strip().replace("verdigris join ", "");
    start("a");
    setUp("staging", "init");
    start("staging");
    stop("staging");
    Path data = directory.resolve("staging/data");
    String registrations = data.resolve("state.db-discovery").toString();
    assertThat(failure("staging", "join", "--no-start", token)).contains("move", registrations);

    Files.move(data.resolve("pki"), directory.resolve("pki"));
    Files.move(data.resolve("state.db"), directory.resolve("state.db"));
    assertThat(failure("staging", "join", "--no-start", token)).contains(registrations);
    assertThat(failure("staging", "init", "--no-start")).contains(registrations);

    Files.delete(Path.of(registrations));
    setUp("staging", "join", token);
  }

  @Test
  @Tag("long")
  void hostThatMissedARollbackRejoinsOnlyWithoutItsDatabase() throws Exception {
    String token = setUp("a", "init", "--uses", "2").strip().replace("verdigris join ", "");
    start("a");
    setUp("b", "join", token);
    start("b");
    String backup = directory.resolve("backup.db").toString();
    insert("a", "kept");
    run("a", "backup", backup);
    insert("a", "discarded");
    awaitRow("b", "discarded");
    stop("a");
    await().until(() -> run("b", "cluster", "members").isBlank());
    stop("b");
    run("a", "reseed", backup);
    start("a");

    start("b");
    await().until(() -> problems("b").contains("cluster_id_mismatch"));
    assertThat(execute("b", 3, "doctor").out())
        .contains("fault: the database has the cluster ID 0");
    stop("b");
    assertThat(failure("b", "join", "--force", "--no-start", token)).contains("verdigris reseed");

    try (var files = Files.newDirectoryStream(directory.resolve("b/data"), "state.db*")) {
      for (Path file : files) {
        Files.move(file, directory.resolve(file.getFileName()));
      }
    }
    run("b", "join", "--force", "--no-start", token); // its last use
    start("b");
    awaitRow("b", "kept");
    assertThat(rows("a") + rows("b")).doesNotContain("discarded");
  }

  @Test
  @Tag("long")
  void revocationIsReportedWithItsCauseAndRemedy() throws Exception {
    String token = setUp("a", "init").strip().replace("verdigris join ", "");
    start("a");
    setUp("b", "join", token);
    run("a", "node", "revoke", "b");
    stop("a");
    start("b");
    var join = new FutureTask<>(() -> failure("b", "join", "--timeout", "60s"));
    Thread.ofPlatform().start(join);
    start("a");

    assertThat(join.get()).contains("already the node b", "was revoked; add --force");
    await().until(() -> problems("b").contains("certificate_invalid"));
    assertThat(execute("b", 3, "doctor").out())
        .contains("join --force")
        .doesNotContain("tls server generate", "locked the database");
  }

  @Test
  @Tag("long")
  void unattendedNodeStopsIfItLearnsOfItsRevocationWhileStarting() throws Exception {
    String token = setUp("a", "init").strip().replace("verdigris join ", "");
    start("a");
    setUp("b", "join", token);
    run("a", "node", "revoke", "b");
    Agent revoked = startUnattended("b", token);
    await().until(() -> revocationCount("b") == 1 && problems("b").contains("was revoked"));

    // The process sets this handler only when the start has finished.
    var isShutdownRequested = new AtomicBoolean();
    revoked.onShutdownRequest(() -> isShutdownRequested.set(true));

    await().untilTrue(isShutdownRequested);
  }

  @Test
  @Tag("long")
  void stoppingNodeSavesARevocationWhoseWriteHasFailed() throws Exception {
    String token = setUp("a", "init").strip().replace("verdigris join ", "");
    start("a");
    setUp("b", "join", token);
    startUnattended("b", token);
    Path file = directory.resolve("b/data/pki/revoked.pem");
    Path original = Files.move(file, directory.resolve("original.pem"));
    Files.createDirectory(file); // A file cannot replace a directory.
    run("a", "node", "revoke", "b");
    await().until(() -> problems("b").contains("was revoked"));

    Files.move(original, file, StandardCopyOption.REPLACE_EXISTING);
    stop("b");

    assertThatThrownBy(() -> startUnattended("b", token)).hasMessageContaining("was revoked");
  }

  @Test
  @Tag("long")
  void doctorOmitsABootstrapPeerThatWasRevoked() throws Exception {
    String token = setUp("a", "init").strip().replace("verdigris join ", "");
    start("a");
    setUp("gone", "join", token);
    stop("a");
    String gone =
        "127.0.0.1:" + Config.load(config("gone"), Map.of()).gossip().bindAddr().getPort();
    Files.writeString(
        config("a"),
        Files.readString(config("a")).replace("bootstrap = []", "bootstrap = ['" + gone + "']"));
    start("a");
    await().until(() -> doctor("a").contains(gone + " has been unreachable"));

    run("a", "node", "revoke", "gone");

    await().until(() -> !doctor("a").contains(gone + " has been unreachable"));
  }

  @Test
  @Tag("long")
  void nodeThatWaitsForItsOnlyBootstrapPeerCanRemoveItAlsoAfterARollback() throws Exception {
    String token = setUp("a", "init").strip().replace("verdigris join ", "");
    start("a");
    setUp("gone", "join", token);
    start("gone");
    String bootstrap =
        "bootstrap = [\"127.0.0.1" + port("gone") + "]\ncatch_up_timeout_secs = 3600";
    await().until(() -> run("a", "query", "SELECT name FROM discovery_nodes").contains("gone"));
    String backup = directory.resolve("backup.db").toString();
    run("a", "backup", backup);
    stop("gone");
    await().until(() -> run("a", "cluster", "members").isBlank());
    Files.writeString(
        config("a"), Files.readString(config("a")).replace("bootstrap = []", bootstrap));

    for (boolean rollsBack : List.of(false, true)) {
      stop("a");
      if (rollsBack) {
        run("a", "reseed", backup);
      }
      start("a");
      if (rollsBack) { // only the revocation remains of the removal
        await().until(() -> !problems("a").contains("not_caught_up"));
      }
      assertThat(run("a", "node", "remove", "gone")).contains("revoked gone", "from the catalog");
      assertThat(doctor("a")).doesNotContain("has been unreachable");
    }
  }

  @Test
  @Tag("long")
  void failedRenewalOnRequestIsRetried() throws Exception {
    String token = setUp("a", "init").strip().replace("verdigris join ", "");
    start("a");
    setUp("b", "join", token);
    stop("a");
    start("b");
    Path certificate = directory.resolve("b/data/pki/node.pem");
    String first = Files.readString(certificate);

    assertThat(failure("b", "node", "renew")).contains("no response");
    start("a");

    await().until(() -> !Files.readString(certificate).equals(first));
  }

  @Test
  @Tag("long")
  void nodeRecordsItsHostSoThatJoinRecognizesACopyBehindNat() throws Exception {
    String token = setUp("a", "init").strip().replace("verdigris join ", "");
    start("a");
    setUp("b", "join", token);
    Path host = directory.resolve("b/data/pki/host");
    Files.delete(host); // as after an upgrade
    start("b");
    stop("b");
    assertThat(host).exists();
    String[] join = {"join", "--no-start", "--advertise=192.0.2.7"};
    assertThat(failure("b", join)).contains("has already joined as the node b");

    Files.writeString(host, "another-host\n");

    assertThat(failure("b", join)).contains("has the files of the node b, but is another host");
  }

  @Test
  void signerWithAnExpiredCertificateNeedsNoOtherSignerToJoin() throws Exception {
    String token = setUp("a", "init").strip().replace("verdigris join ", "");
    Path pki = directory.resolve("a/data/pki");
    Credentials own = Credentials.load(pki.resolve("node.pem"), pki.resolve("node.pem"));
    X509Certificate expired =
        CertificateAuthority.load(pki.resolve("ca.pem"), pki.resolve("ca.key"))
            .issuingFor(Duration.ofDays(7))
            .certifyNode(
                NodeSubject.of(own.certificate()).orElseThrow(),
                CertificateNames.of(own.certificate()),
                own.certificate().getPublicKey(),
                Instant.now().minus(Duration.ofDays(8)));
    CertificateFiles.writeCertificateAndKey(pki.resolve("node.pem"), expired, own.key());

    assertThat(execute("a", 0, "join", "--no-start", "--timeout=1s", token).err())
        .contains("already the node a");
  }

  @Test
  void newCaKeepsTheOtherSettings() throws Exception {
    setUp("a", "init", "--datacenter", "ams");
    String edited =
        Files.readString(config("a"))
                .replace("bootstrap = []", "bootstrap = [\n  '[::1]:1', # a [peer]\n]")
                .replace("\n", "\r\n")
            + "[log]\nlevel = 'debug'";
    Files.writeString(config("a"), edited);
    Files.move(directory.resolve("a/data/pki"), directory.resolve("previous"));

    run("a", "init", "--no-start", "--name", "renamed", "--advertise", "127.0.0.1:9");

    Config config = Config.load(config("a"), Map.of());
    assertThat(config.gossip().bindAddr().getPort()).isEqualTo(9);
    assertThat(config.gossip().bootstrap()).containsExactly("[::1]:1");
    assertThat(config("a")).content().contains("\"ams\"", "'debug'", "\"renamed\"");
  }

  @Test
  @Tag("long")
  void renewsAShortLivedCertificateAutomatically() throws Exception {
    String token = setUp("a", "init").strip().replace("verdigris join ", "");
    Files.writeString(
        config("a"),
        Files.readString(config("a")).replace("[pki]", "[pki]\ncertificate_lifetime_secs = 10"));
    start("a");
    run("a", "node", "renew");
    Path certificate = directory.resolve("a/data/pki/node.pem");
    String first = Files.readString(certificate);

    await().until(() -> !Files.readString(certificate).equals(first));

    run("a", "join-token", "revoke", token);
    assertThat(run("a", "join-token", "list")).isEmpty();
  }

  @Test
  void initReplacesAnEditedConfigurationOnlyWithForceAndNeverItsCa() throws Exception {
    String name = "odd \"name\" \\ 100%";
    Files.createDirectories(directory.resolve(name));
    Files.writeString(config(name), "log.level = 'debug'");
    assertThat(failure(name, "init", "--advertise", "127.0.0.1", "--name", "a"))
        .contains("--force");
    assertThat(directory.resolve(name).resolve("data")).doesNotExist();

    run(name, "init", "--advertise", "127.0.0.1", "--name", "a", "--force", "--no-start");

    assertThat(Config.load(config(name), Map.of()).warnings()).isEmpty();
    assertThat(directory.resolve(name)).isDirectoryContaining("glob:**.bak");
    Path key = directory.resolve(name).resolve("data/pki/ca.key");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
        .isEqualTo("rw-------");
    assertThat(failure(name, "init", "--force")).contains("already belongs to a cluster");
  }

  @Test
  void packagedConfigurationCountsAsUnedited() throws IOException {
    String packaged = Files.readString(Path.of("../build/packaging/config.toml"));
    assertThat(ConfigText.isUnedited(packaged)).isTrue();
    String legacy =
        packaged.replace("/etc/verdigris", "/etc/corrosion").replaceFirst("\\[admin]\n.*", "");
    assertThat(ConfigText.isUnedited(legacy)).isTrue();
    String image = packaged.replace("127.0.0.1:8080", "0.0.0.0:8080");
    assertThat(ConfigText.isUnedited(image)).isTrue();
    assertThat(ConfigText.defaultApi(image)).isEqualTo("0.0.0.0:8080");
    assertThat(ConfigText.defaultApi(packaged)).isEqualTo("127.0.0.1:8080");
    assertThat(ConfigText.isUnedited(packaged + "bootstrap = []\n")).isFalse();
  }

  private String setUp(String name, String... command) throws IOException {
    var arguments = new ArrayList<>(List.of(command));
    arguments.addAll(
        List.of(
            "--name",
            name,
            "--no-start",
            "--advertise",
            "127.0.0.1:" + ReservedPort.reserve().number(),
            "--api-addr",
            "127.0.0.1:" + ReservedPort.reserve().number()));
    String out = run(name, arguments.toArray(String[]::new));
    Files.writeString(
        directory.resolve(name).resolve("schema/notes.sql"),
        "CREATE TABLE notes (text TEXT NOT NULL PRIMARY KEY);");
    return out;
  }

  private void start(String name) throws Exception {
    agents.put(name, Agent.start(Config.load(config(name), NO_FIXED_PORTS)));
  }

  private Agent startUnattended(String name, String token) throws Exception {
    Path tokenFile = Files.writeString(directory.resolve(name).resolve("token"), token);
    var variables = new HashMap<>(NO_FIXED_PORTS);
    variables.put("VERDIGRIS__PKI__JOIN_TOKEN_FILE", tokenFile.toString());
    Agent agent = Agent.start(Config.load(config(name), variables));
    agents.put(name, agent);
    return agent;
  }

  private void stop(String name) {
    requireNonNull(agents.remove(name)).close();
  }

  private String port(String name) {
    return ":" + requireNonNull(agents.get(name)).gossipAddress().getPort() + '"';
  }

  private int revocationCount(String name) throws TlsException {
    return Revocations.load(List.of(directory.resolve(name).resolve("data/pki/revoked.pem")))
            .lists()
            .size()
        - 1;
  }

  private String problems(String name) {
    var cli = new Cli();
    cli.execute("health", "--config", config(name).toString());
    return cli.out() + cli.err();
  }

  private String doctor(String name) {
    var cli = new Cli();
    cli.execute("doctor", "--config", config(name).toString());
    return cli.out();
  }

  private void insert(String name, String text) {
    run(name, "exec", "--param", text, "INSERT INTO notes VALUES (?)");
  }

  private String rows(String name) {
    return run(name, "query", "SELECT text FROM notes");
  }

  private void awaitRow(String name, String text) {
    await().until(() -> rows(name).contains(text));
  }

  private static ConditionFactory await() {
    return Awaitility.await().pollInterval(Duration.ofMillis(300)).atMost(Duration.ofSeconds(90));
  }

  private Path config(String name) {
    return directory.resolve(name).resolve("config.toml");
  }

  private String run(String name, String... command) {
    return execute(name, 0, command).out();
  }

  private String failure(String name, String... command) {
    return execute(name, 1, command).err();
  }

  private Cli execute(String name, int exitCode, String... command) {
    var cli = new Cli();
    String[] arguments =
        Stream.concat(Stream.of(command), Stream.of("--config", config(name).toString()))
            .toArray(String[]::new);
    int actual = cli.execute(arguments);
    assertThat(actual).as(cli.err()).isEqualTo(exitCode);
    return cli;
  }
}
