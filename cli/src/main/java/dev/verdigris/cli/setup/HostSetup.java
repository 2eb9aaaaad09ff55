package dev.verdigris.cli.setup;

import dev.verdigris.admin.AdminHandler;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.MemberReply;
import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.agent.NodeLauncher;
import dev.verdigris.cli.support.ApiAddress;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.GlobalOptions;
import dev.verdigris.cli.support.Privileges;
import dev.verdigris.cli.support.Target;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.ClientException;
import dev.verdigris.component.HttpUrls;
import dev.verdigris.config.BackupConfig;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.http.component.ApiSettings;
import dev.verdigris.io.AtomicFiles;
import dev.verdigris.migration.BesideConsul;
import dev.verdigris.net.HostAddresses;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.pki.Applicant;
import dev.verdigris.pki.Endpoint;
import dev.verdigris.pki.HostIdentity;
import dev.verdigris.pki.PkiConfig;
import dev.verdigris.pki.PkiException;
import dev.verdigris.pki.PkiFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// The steps that `init` and `join` share: check the host, write the files and start the node.
final class HostSetup {
  private static final int TOKEN_BYTES = 32;

  private final CommandSpec spec;
  private final Target target;
  private final NodeLayout layout;
  private final boolean skipsStart;
  private final @Nullable String datacenter;
  private final @Nullable RegionalNode regional;
  private final String service;

  /// Null unless the node is yet to be set up beside a Consul agent.
  private final @Nullable BesideConsul consul;

  private final HostOptions options;

  /// Whether the command has written a file or started the node.
  private boolean hasChanged;

  HostSetup(CommandSpec spec, HostOptions options) throws PkiException, TlsException, IOException {
    this.spec = spec;
    this.options = options;
    this.target = GlobalOptions.of(spec).target();
    Target inRegion = GlobalOptions.of(spec).regionalTarget();
    this.regional = options.regional = inRegion == null ? null : RegionalNode.of(inRegion);
    this.service = regional == null ? "verdigris" : "verdigris-gateway";
    Path data = regional == null ? null : regional.config().db().path().resolveSibling("gateway");
    this.layout =
        NodeLayout.of(target, options.dataDirectory == null ? data : options.dataDirectory);
    this.skipsStart = options.skipsStart;
    if (options.isFromConsul && regional != null) {
      throw new CommandFailedException(
          "--from-consul is for a host's own node; omit it for a gateway");
    }
    this.consul =
        options.isFromConsul && !BesideConsul.isSetUp(layout.config())
            ? BesideConsul.read(target.context().environment())
            : null;
    if (consul != null) {
      Optional<String> present =
          memberConfig().map(config -> config.get(DiscoveryConfig.class).host().datacenter());
      if (present.isPresent() && !present.get().equalsIgnoreCase(consul.datacenter())) {
        throw new CommandFailedException(
            "this node is in the datacenter %s, but its Consul agent in %s"
                .formatted(present.get(), consul.datacenter()));
      }
      options.adopt(consul, present.isPresent());
    }
    this.datacenter = options.datacenter();
  }

  /// Returns the start of a command for this kind of node.
  String program() {
    return regional == null ? "verdigris" : "verdigris --gateway";
  }

  NodeLayout layout() {
    return layout;
  }

  /// Returns the present configuration if it is that of a node that has joined a cluster.
  ///
  /// @throws ConfigException if a complete member has an invalid configuration, which is no reason to
  ///     give it a new identity
  Optional<Config> memberConfig() throws IOException {
    try {
      return Optional.of(target.config())
          .filter(config -> config.get(PkiConfig.class).files() != null);
    } catch (ConfigException invalid) {
      if (isConfigGenerated()
          && Files.exists(layout.pki().node())
          && Files.exists(layout.adminToken())) {
        throw invalid;
      }
      return Optional.empty(); // `prepare` decides whether the file may be replaced
    }
  }

  /// Returns the `pki` directory of the present configuration, or else that of a new node.
  PkiFiles pki() throws IOException {
    return memberConfig().map(config -> config.get(PkiConfig.class).files()).orElse(layout.pki());
  }

  /// Accepts a host that is already set up as `node`, and reports the options that it cannot apply.
  ///
  /// @param remedy how to change the node's name or address
  void confirmMember(Applicant node, String remedy) throws IOException, TlsException {
    String member = "the node " + node.name() + " at " + node.endpoint();
    if (!options.applicantLike(node).equals(node)) {
      throw new CommandFailedException("this host has already joined as " + member + "; " + remedy);
    }
    PkiFiles pki = pki();
    recordHost();
    transferOwnership(pki);
    publishAuthority(pki);
    report("This host is already " + member + ".");
    // Without the options, which would override the file.
    Config config = new Target(target.context(), target.configFile(), null, null, null).config();
    String present = config.get(DiscoveryConfig.class).host().datacenter();
    if (datacenter != null && !present.equals(datacenter)) {
      report("It stays in the datacenter " + present + "; to move it, set discovery.datacenter.");
    }
    if (!config
        .get(ApiSettings.class)
        .bindAddresses()
        .containsAll(target.config().get(ApiSettings.class).bindAddresses())) {
      report("Its API keeps its address; to change that, set api.bind_addr.");
    }
    if (options.dataDirectory != null && !pki.equals(layout.pki())) {
      report("Its files stay where they are; to move them, edit " + layout.config() + ".");
    }
  }

  /// Records which host this is, so that `join` can recognize a copy of its disk.
  void recordHost() throws IOException, TlsException {
    if (HostIdentity.current().recordIn(pki())) {
      hasChanged = true;
      transferOwnership(pki());
    }
  }

  /// Checks everything that can fail locally, before a token is used, and creates the directories.
  ConfigText prepare(Applicant node, boolean replacesConfig) throws IOException {
    if (!replacesConfig && isConfigEdited()) {
      throw new CommandFailedException(
          layout.config()
              + " has settings that would be lost; add --force to replace it and keep a copy");
    }
    var text = new ConfigText(layout, node, bindAddress(node.endpoint()), apiAddress(), datacenter);
    Files.createDirectories(layout.schema());
    if (!Files.isDirectory(layout.data())) {
      Files.createDirectories(layout.data());
      Files.setPosixFilePermissions(layout.data(), PosixFilePermissions.fromString("rwxr-x---"));
      if (regional != null
          && Privileges.isRoot()) { // the gateway process reads the regional node's token
        Files.setOwner(layout.data(), Files.getOwner(regional.pki().directory()));
      }
    }
    Files.createDirectories(
        layout.pki().directory(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    for (Path directory :
        List.of(Objects.requireNonNull(layout.config().getParent()), layout.pki().directory())) {
      if (!Files.isWritable(directory)) {
        throw new CommandFailedException(
            "cannot write to "
                + directory
                + "; run the command with sudo, or specify another --config");
      }
    }
    return text;
  }

  private String apiAddress() throws IOException {
    ApiAddress api = target.apiAddress();
    if (api != null && HttpUrls.port(api.node()) < 0) {
      throw new CommandFailedException("the API needs a port; use --api-addr HOST:PORT");
    }
    if (api == null && regional != null) {
      return regional.api().getHost() + ":" + (regional.api().getPort() + 1);
    }
    return api == null ? ConfigText.defaultApi(configText()) : api.node().getRawAuthority();
  }

  private boolean isConfigEdited() throws IOException {
    return !ConfigText.isUnedited(configText()) && !isConfigGenerated();
  }

  /// Returns whether `init` or `join` has written the configuration, which may since have been edited.
  boolean isConfigGenerated() throws IOException {
    return ConfigText.isGenerated(configText(), layout);
  }

  private String configText() throws IOException {
    return Files.exists(layout.config())
        ? new String(Files.readAllBytes(layout.config()), StandardCharsets.UTF_8)
        : "";
  }

  /// Returns the advertised address if it is local. Otherwise the host is behind NAT.
  private static String bindAddress(Endpoint advertised) throws UnknownHostException {
    try {
      InetAddress address = InetAddress.getByName(advertised.host());
      if (address.isLoopbackAddress()
          && !advertised.host().equals(address.getHostAddress())
          && !advertised
              .host()
              .equals("localhost")) { // as Debian's /etc/hosts does for the host name
        throw new CommandFailedException(
            "the name "
                + advertised.host()
                + " resolves to the loopback address "
                + address.getHostAddress()
                + " on this host; correct /etc/hosts, or specify an IP address with --advertise");
      }
      return HostAddresses.isBindable(address)
          ? advertised.toString()
          : (address instanceof Inet4Address ? "0.0.0.0:" : "[::]:") + advertised.port();
    } catch (UnknownHostException _) {
      throw new UnknownHostException(
          "the name "
              + advertised.host()
              + " does not resolve; correct --advertise, or wait for its DNS record");
    }
  }

  /// Writes the admin token if there is none and, last, the configuration. A file that `init` or `join`
  /// has written before keeps its other settings.
  ///
  /// @param signer the one that admitted this node
  /// @param keepsIdentity whether such a file already has the node's name and addresses
  /// @param makesBackups whether a new file enables the default backups
  void writeConfig(
      ConfigText config,
      Endpoint signer,
      List<Endpoint> peers,
      boolean keepsIdentity,
      boolean makesBackups)
      throws IOException, TlsException {
    if (!Files.exists(layout.adminToken())) {
      var secret = new byte[TOKEN_BYTES];
      new SecureRandom().nextBytes(secret);
      String token =
          "verdigris_" + Base64.getUrlEncoder().withoutPadding().encodeToString(secret) + "\n";
      CertificateFiles.writeSecret(layout.adminToken(), token.getBytes(StandardCharsets.UTF_8));
    }
    transferOwnership(layout.pki());
    publishAuthority(layout.pki());
    boolean isGenerated = isConfigGenerated();
    String fresh = regional == null ? config.render() : regional.gatewayConfig(config);
    fresh = makesBackups ? config.withDefaultBackups(fresh) : fresh;
    String text = isGenerated ? configText() : fresh;
    text = isGenerated && keepsIdentity ? text : config.withIdentity(text);
    text = target.apiAddress() == null ? text : config.withApi(text);
    text =
        config.update(
            text, Files.exists(layout.pki().signer()) ? config.node().endpoint() : signer, peers);
    if (isConfigEdited()) {
      Path copy =
          layout
              .config()
              .resolveSibling(
                  layout.config().getFileName() + "." + Instant.now().getEpochSecond() + ".bak");
      Files.copy(layout.config(), copy, StandardCopyOption.COPY_ATTRIBUTES);
      report("Kept the previous configuration in " + copy + ".");
    }
    if (isGenerated) { // keeps the file's owner and mode, because it may now contain secrets
      Path next = layout.config().resolveSibling("." + layout.config().getFileName() + ".new");
      Files.copy(
          layout.config(),
          next,
          StandardCopyOption.COPY_ATTRIBUTES,
          StandardCopyOption.REPLACE_EXISTING);
      Files.writeString(next, text, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
      AtomicFiles.rename(next, layout.config());
    } else {
      writePublic(layout.config(), text.getBytes(StandardCharsets.UTF_8));
    }
    report("Wrote " + layout.config() + ". The admin token is in " + layout.adminToken() + ".");
    if (makesBackups && !isGenerated) {
      report(
          "This host keeps up to "
              + BackupConfig.KEEP
              + " daily backups in "
              + layout.backups()
              + ", unless backup.folder or [backup.s3] sends them elsewhere.");
    }
  }

  /// Writes the settings for `--from-consul` if they are missing, and returns whether it did.
  boolean writeConsulSettings() throws IOException, TlsException {
    if (consul == null) {
      return false;
    }
    Path file = consul.write(layout.config(), pki().directory());
    hasChanged = true;
    transferOwnership(pki());
    report("Wrote the settings of the Consul agent to " + file + ".");
    if (Privileges.isRoot() && layout.isSystemWide()) {
      joinConsulGroup();
    }
    return true;
  }

  /// Lets the service read the definitions and certificates of Consul's package, from its next start on.
  private void joinConsulGroup() throws IOException {
    Path definitions = Path.of("/etc/consul.d");
    Path usermod = Path.of("/usr/sbin/usermod");
    String user = Files.getOwner(layout.data()).getName();
    if (!user.equals("root")
        && Files.isExecutable(usermod)
        && Files.isDirectory(definitions)
        && Files.readAttributes(definitions, PosixFileAttributes.class)
            .group()
            .getName()
            .equals("consul")) {
      Process process =
          new ProcessBuilder(usermod.toString(), "-aG", "consul", user).inheritIO().start();
      report(
          "%s the user %s to the group consul, so that it can read %s."
              .formatted(
                  process.onExit().join().exitValue() == 0 ? "Added" : "Add", user, definitions));
    }
  }

  /// Updates the clients' copy of the trusted roots.
  private void publishAuthority(PkiFiles pki) throws IOException, TlsException {
    byte[] roots = Files.readAllBytes(pki.authority());
    Path copy = layout.publicAuthority();
    if (!Files.exists(copy) || !Arrays.equals(roots, Files.readAllBytes(copy))) {
      writePublic(copy, roots);
      hasChanged = true;
    }
  }

  private static void writePublic(Path file, byte[] content) throws IOException, TlsException {
    CertificateFiles.writeSecret(file, content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
  }

  /// Gives the keys to the owner of the data directory, so that root can set up the service's user.
  static void transferOwnership(PkiFiles pki) throws IOException {
    if (!Privileges.isRoot()) {
      return;
    }
    PosixFileAttributes data =
        Files.readAttributes(
            pki.directory().toAbsolutePath().resolve(".."), PosixFileAttributes.class);
    try (Stream<Path> files = Files.walk(pki.directory(), 1)) {
      for (Path file : files.toList()) {
        var view =
            Files.getFileAttributeView(
                file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        view.setOwner(data.owner());
        view.setGroup(data.group());
      }
    }
  }

  /// Starts the systemd service if there is one. Otherwise runs the node until the process ends.
  ///
  /// @param restarts whether a running node must restart, because its files have changed
  /// @param confirmation waits until the node works, and reports that
  void start(boolean restarts, Runnable confirmation)
      throws IOException, InterruptedException, AgentException {
    String agent =
        layout.isSystemWide()
            ? program() + " agent"
            : "verdigris agent --config " + layout.config();
    hasChanged |= restarts;
    if (skipsStart) {
      report("Start the node with: " + agent);
    } else if (hasService()) {
      startService(restarts);
      confirmation.run();
      report("The service is running. Check it with: " + program() + " status");
    } else if (!restarts && members().isPresent()) {
      confirmation.run();
    } else if (Privileges.isRoot() && !Files.getOwner(layout.data()).getName().equals("root")) {
      // As root, the node would create files that this user cannot open later.
      report(
          "Start the node as the user "
              + Files.getOwner(layout.data()).getName()
              + " with: "
              + agent);
    } else {
      hasChanged = true;
      report("Running the node. Press Ctrl-C to stop it, and start it again with: " + agent);
      var node = new NodeLauncher(target, false, false, null);
      node.run(
          spec.commandLine().getOut(),
          running -> Thread.startVirtualThread(() -> confirm(running, confirmation)));
    }
    if (!hasChanged) {
      report(AdminHandler.UNCHANGED);
    }
  }

  private void startService(boolean restarts) throws IOException, InterruptedException {
    hasChanged |=
        !systemctl("is-enabled", Redirect.DISCARD) || !systemctl("is-active", Redirect.DISCARD);
    if (!systemctl("enable", Redirect.DISCARD)
        || !systemctl(restarts ? "restart" : "start", Redirect.INHERIT)
        || !systemctl("is-active", Redirect.DISCARD)) {
      throw new CommandFailedException(
          "the files are complete, but the service did not start; see `journalctl -u %s`,"
                  .formatted(service)
              + " then run `systemctl enable --now %s`".formatted(service));
    }
  }

  boolean hasService() throws IOException, InterruptedException {
    return layout.isSystemWide()
        && Files.isDirectory(Path.of("/run/systemd/system"))
        && systemctl("cat", Redirect.DISCARD);
  }

  /// Stops the single node that the package has started.
  void prepareToReplaceDatabase() throws IOException, InterruptedException {
    if (hasService()) {
      systemctl("stop", Redirect.INHERIT); // if this fails, the database stays locked
    }
  }

  /// Stops a revoked node. Any other keeps running, because it may still meet a peer.
  private void confirm(Agent running, Runnable confirmation) {
    try {
      confirmation.run();
    } catch (CommandFailedException failure) {
      if (JoinCommand.REVOKED.equals(failure.getMessage())) {
        running.fail(JoinCommand.REVOKED);
      } else {
        report("verdigris: " + failure.getMessage());
      }
    }
  }

  /// Returns the running node's members, or empty if it does not respond.
  Optional<List<MemberReply>> members() {
    try (AdminClient admin = target.admin()) {
      return Optional.of(BasicCommand.MEMBERS.fetch(admin, MemberReply::fromJson));
    } catch (ClientException _) {
      return Optional.empty();
    }
  }

  private boolean systemctl(String verb, Redirect errors) throws IOException, InterruptedException {
    return new ProcessBuilder("systemctl", verb, service + ".service")
            .redirectOutput(Redirect.DISCARD)
            .redirectError(errors)
            .start()
            .waitFor()
        == 0;
  }

  /// Prints to standard error, because standard output is for the join command.
  void report(String line) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(line);
    err.flush();
  }
}
