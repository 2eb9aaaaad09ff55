package dev.verdigris.cli.doctor;

import dev.verdigris.config.AddressText;
import dev.verdigris.config.Config;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.HostAddresses;
import dev.verdigris.net.tls.IpText;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.schema.Ddl;
import dev.verdigris.store.DiskSpace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the configuration and the host. These checks do not need a running node.
public final class HostChecks {
  /// QUIC requires 1,200-byte packets, and the IPv6 and UDP headers add 48 bytes.
  private static final int MTU_MIN = 1_248;

  private final Config config;
  private final List<Finding> findings = new ArrayList<>();

  private HostChecks(Config config) {
    this.config = config;
  }

  public static List<Finding> examine(Config config, Instant now) {
    var checks = new HostChecks(config);
    checks.checkDisk(config.db().path());
    checks.checkRetiredDatabases(config.db().path());
    checks.checkSchemaPaths(config.db().schemaPaths());
    checks.checkGossipSecurity();
    checks.checkConfigWarnings();
    checks.checkBootstrap();
    checks.checkInterfaces();
    checks.findings.addAll(CertificateChecks.examine(config, now));
    return checks.findings;
  }

  private void checkDisk(Path database) {
    Path directory = database.toAbsolutePath().getParent();
    if (directory == null || !Files.isDirectory(directory)) {
      return; // the node creates it
    }
    if (!Files.isWritable(directory) || Files.exists(database) && !Files.isWritable(database)) {
      findings.add(
          Finding.fault(
              database + " is not writable by this user",
              "run the node, and this command, as the user that owns " + directory));
    }
    checkFreeSpace(DiskSpace.of(directory.toFile()), directory).ifPresent(findings::add);
  }

  static Optional<Finding> checkFreeSpace(DiskSpace space, Path directory) {
    String freeText =
        (space.freeBytes() >> 20) + " MiB is free on the disk that holds " + directory;
    if (space.isCriticallyLow()) {
      return Optional.of(
          Finding.fault(
                  freeText + "; writes fail when the disk is full",
                  "free disk space or enlarge the disk; the node recovers automatically")
              .explaining(ProblemCode.DISK_NEARLY_FULL));
    }
    return space.isNearlyFull()
        ? Optional.of(
            Finding.notice(
                    freeText + ", which is less than 5 %", "enlarge the disk before it is full")
                .explaining(ProblemCode.DISK_NEARLY_FULL))
        : Optional.empty();
  }

  /// Finds the databases that release 0.4.0 set aside when it rebuilt a stale node.
  private void checkRetiredDatabases(Path database) {
    Path path = database.toAbsolutePath();
    Pattern retired =
        Pattern.compile(Pattern.quote(path.getFileName() + "-behind-") + "\\d+(-done)?");
    String[] names =
        path.resolveSibling("").toFile().list((_, name) -> retired.matcher(name).matches());
    for (String name : names == null ? List.<String>of() : Stream.of(names).sorted().toList()) {
      findings.add(
          Finding.notice(
              path.resolveSibling(name)
                  + " is the database from before an earlier release rebuilt this node, and may"
                  + " hold the only copy of lost rows",
              name.endsWith("-done")
                  ? "recover any missing rows from it before you delete it"
                      + " (docs/operations/upgrade.md)"
                  : "keep it: the node merges it once it has caught up, and then appends -done to"
                      + " its name; if that does not happen, check the log"
                      + " (docs/operations/upgrade.md)"));
    }
  }

  private void checkSchemaPaths(List<Path> paths) {
    if (paths.isEmpty() && config.db().ddl() != Ddl.CLUSTER) {
      findings.add(
          Finding.notice(
              "no table is replicated: db.schema_paths is empty and db.ddl is not \"cluster\"",
              "set db.schema_paths to a directory of schema files, or set db.ddl = \"cluster\""));
    }
    for (Path path : paths) {
      if (!Files.isReadable(path)) {
        findings.add(
            Finding.fault(
                "db.schema_paths lists "
                    + path
                    + ", which "
                    + (Files.exists(path) ? "this user cannot read" : "does not exist"),
                "make it readable by the node's user, then run `verdigris reload`"));
      }
    }
  }

  private void checkConfigWarnings() {
    config
        .warnings()
        .forEach(warning ->
            findings.add(
                Finding.notice(
                    warning,
                    "unless that is intended, change the setting, and verify it with"
                        + " `verdigris config check`")));
  }

  private void checkGossipSecurity() {
    if (config.gossip().plaintext()
        && !config.gossip().bindAddr().getAddress().isLoopbackAddress()) {
      findings.add(
          Finding.notice(
              "gossip.plaintext is true on a non-loopback address, so anyone on the network can"
                  + " join the cluster and read its traffic",
              "generate certificates with `verdigris tls` and set gossip.tls"));
    }
    if (config.gossip().tls() != null && config.gossip().tls().insecure()) {
      findings.add(
          Finding.notice(
              "gossip.tls.insecure is true, so this node does not verify the certificates of the"
                  + " peers it connects to",
              "set gossip.tls.ca_file instead"));
    }
  }

  private void checkBootstrap() {
    String ownAddress = AddressText.of(advertised(config));
    List<String> peers = config.gossip().bootstrap();
    if (!peers.isEmpty() && peers.stream().allMatch(ownAddress::equals)) {
      findings.add(
          Finding.fault(
              "gossip.bootstrap lists only this node's own address, " + ownAddress,
              "add the addresses of other nodes"));
    }
  }

  static InetSocketAddress advertised(Config config) {
    InetSocketAddress external = config.gossip().externalAddr();
    return external == null ? config.gossip().bindAddr() : external;
  }

  private void checkInterfaces() {
    InetAddress bound = config.gossip().bindAddr().getAddress();
    if (bound.isAnyLocalAddress()) {
      return;
    }
    try {
      NetworkInterface networkInterface = NetworkInterface.getByInetAddress(bound);
      // An address can be usable although no interface lists it, as is all of 127.0.0.0/8.
      if (networkInterface != null || !HostAddresses.isBindable(bound)) {
        checkMtu(bound, networkInterface);
      }
    } catch (IOException failure) {
      findings.add(
          Finding.notice(
              "the network interface for "
                  + IpText.of(bound)
                  + " cannot be inspected: "
                  + FailureReason.of(failure),
              "inspect it with `ip link`"));
    }
  }

  private void checkMtu(InetAddress bound, @Nullable NetworkInterface networkInterface)
      throws IOException {
    if (networkInterface == null) {
      findings.add(
          Finding.fault(
              "gossip.bind_addr is "
                  + IpText.of(bound)
                  + ", which is not assigned to any interface on this host",
              "use an address that `ip address` lists, or 0.0.0.0"));
    } else {
      checkMtu(networkInterface.getName(), networkInterface.getMTU()).ifPresent(findings::add);
    }
  }

  static Optional<Finding> checkMtu(String name, int bytes) {
    return bytes >= MTU_MIN
        ? Optional.empty()
        : Optional.of(
            Finding.fault(
                name
                    + " has an MTU of "
                    + bytes
                    + " bytes, but peer connections require at least "
                    + MTU_MIN,
                "raise the MTU with `ip link set "
                    + name
                    + " mtu 1500`; for a tunnel, also raise the MTU of the underlying path"));
  }
}
