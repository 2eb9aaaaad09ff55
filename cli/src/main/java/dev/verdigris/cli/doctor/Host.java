package dev.verdigris.cli.doctor;

import dev.verdigris.config.Config;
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
import org.jspecify.annotations.Nullable;

/// What the configuration and its host show, whether or not a node runs.
public final class Host {
  /// QUIC sends packets of 1,200 bytes from the start; IPv6 and UDP take 48 more.
  private static final int MTU_MIN = 1_248;

  private final Config config;
  private final List<Finding> findings = new ArrayList<>();

  private Host(Config config) {
    this.config = config;
  }

  public static List<Finding> examine(Config config, Instant now) {
    var host = new Host(config);
    host.disk(config.db().path());
    host.schema(config.db().schemaPaths());
    host.exposure();
    host.oddities();
    host.bootstrap();
    host.interfaces();
    host.findings.addAll(Certificates.examine(config, now));
    return host.findings;
  }

  private void disk(Path database) {
    Path folder = database.toAbsolutePath().getParent();
    if (folder == null || !Files.isDirectory(folder)) {
      return; // the node makes it
    }
    if (!Files.isWritable(folder) || Files.exists(database) && !Files.isWritable(database)) {
      findings.add(
          Finding.fault(
              database + " cannot be written by this user",
              "run the node, and this command, as the user that owns " + folder));
    }
    room(DiskSpace.of(folder.toFile()), folder).ifPresent(findings::add);
  }

  static Optional<Finding> room(DiskSpace room, Path folder) {
    String left = (room.freeBytes() >> 20) + " MiB are free on the disk of " + folder;
    if (room.isAlmostGone()) {
      return Optional.of(
          Finding.fault(
              left + ": writes fail when it is full",
              "free some room or enlarge the disk; the node goes on by itself"));
    }
    return room.isNearlyFull()
        ? Optional.of(
            Finding.notice(left + ", less than a twentieth", "enlarge the disk before it is full"))
        : Optional.empty();
  }

  private void schema(List<Path> paths) {
    if (paths.isEmpty() && config.db().ddl() != Ddl.CLUSTER) {
      findings.add(
          Finding.notice(
              "no table is replicated: db.schema_paths is empty, and"
                  + " clients make none by db.ddl",
              "name a folder with files that create the" + " tables, or set db.ddl = \"cluster\""));
    }
    for (Path path : paths) {
      if (!Files.isReadable(path)) {
        findings.add(
            Finding.fault(
                "db.schema_paths names "
                    + path
                    + ", which "
                    + (Files.exists(path) ? "this user cannot read" : "is not there"),
                "make it readable for the node's user, then `verdigris reload`"));
      }
    }
  }

  private void oddities() {
    config
        .warnings()
        .forEach(
            oddity ->
                findings.add(
                    Finding.notice(
                        oddity,
                        "change the configuration; `verdigris config check` looks at it alone")));
  }

  private void exposure() {
    if (config.gossip().plaintext()
        && !config.gossip().bindAddr().getAddress().isLoopbackAddress()) {
      findings.add(
          Finding.notice(
              "gossip.plaintext is true beyond loopback: anybody on the"
                  + " network can join the cluster and read what nodes say",
              "make certificates with `verdigris tls` and set gossip.tls"));
    }
    if (config.gossip().tls() != null && config.gossip().tls().insecure()) {
      findings.add(
          Finding.notice(
              "gossip.tls.insecure is true: this node believes whoever"
                  + " answers that it is a peer",
              "set gossip.tls.ca_file instead"));
    }
  }

  private void bootstrap() {
    String own = text(advertised(config));
    List<String> peers = config.gossip().bootstrap();
    if (!peers.isEmpty() && peers.stream().allMatch(own::equals)) {
      findings.add(
          Finding.fault(
              "gossip.bootstrap names only this node itself, " + own,
              "name some of the other nodes"));
    }
  }

  static InetSocketAddress advertised(Config config) {
    InetSocketAddress external = config.gossip().externalAddr();
    return external == null ? config.gossip().bindAddr() : external;
  }

  private void interfaces() {
    InetAddress bound = config.gossip().bindAddr().getAddress();
    if (bound.isAnyLocalAddress()) {
      return;
    }
    try {
      mtu(bound, NetworkInterface.getByInetAddress(bound));
    } catch (IOException unseen) {
      findings.add(
          Finding.notice(
              "the interface of "
                  + bound.getHostAddress()
                  + " cannot be looked at: "
                  + unseen.getMessage(),
              "look at it with `ip link`"));
    }
  }

  private void mtu(InetAddress bound, @Nullable NetworkInterface of) throws IOException {
    if (of == null) {
      findings.add(
          Finding.fault(
              "gossip.bind_addr is "
                  + bound.getHostAddress()
                  + ", which no interface of this host has",
              "take one of those that `ip address` shows, or 0.0.0.0"));
    } else {
      mtu(of.getName(), of.getMTU()).ifPresent(findings::add);
    }
  }

  static Optional<Finding> mtu(String name, int bytes) {
    return bytes >= MTU_MIN
        ? Optional.empty()
        : Optional.of(
            Finding.fault(
                name
                    + " carries packets of "
                    + bytes
                    + " bytes, and"
                    + " peers cannot connect below "
                    + MTU_MIN,
                "raise it: `ip link set " + name + " mtu 1500`, and on tunnels the path as well"));
  }

  private static String text(InetSocketAddress address) {
    String host = address.getAddress().getHostAddress();
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
  }
}
