package dev.verdigris.cli.setup;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.component.config.HostName;
import dev.verdigris.config.Config;
import dev.verdigris.discovery.definition.Names;
import dev.verdigris.migration.BesideConsul;
import dev.verdigris.net.HostAddresses;
import dev.verdigris.pki.Applicant;
import dev.verdigris.pki.Endpoint;
import dev.verdigris.pki.HostIdentity;
import dev.verdigris.pki.PkiFiles;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that describe a new node's host.
final class HostOptions {

  @Option(
      names = "--advertise",
      paramLabel = "HOST[:PORT]",
      description =
          "IP address or DNS name at which peers reach this node (default: detected, port 8787).")
  private @Nullable String advertise;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Unique name of this node (default: the host name).")
  private @Nullable String name;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "Directory for the database and the keys (default: /var/lib/verdigris, or with --config,"
              + " data next to that file).")
  @Nullable Path dataDirectory;

  @Option(
      names = "--datacenter",
      paramLabel = "NAME",
      description = "Datacenter of this node in the service catalog (default: dc1).")
  private @Nullable String datacenter;

  @Option(names = "--no-start", description = "Write the files, but do not start the node.")
  boolean skipsStart;

  @Option(
      names = "--from-consul",
      description =
          "Set the node up beside this host's Consul agent, with its name, address, metadata, DNS"
              + " settings and default token, and mirror its services.")
  boolean isFromConsul;

  /// Supplies the default name and address of a gateway process.
  @Nullable RegionalNode regional;

  /// Makes the name, address and datacenter of a Consul agent the defaults.
  void adopt(BesideConsul consul, boolean isMember) {
    if ((name != null && !name.equals(consul.name()))
        || (datacenter != null && !datacenter.equalsIgnoreCase(consul.datacenter()))) {
      throw new CommandFailedException(
          "with --from-consul, the node has the Consul agent's name and datacenter; omit --name and"
              + " --datacenter");
    }
    name = consul.name();
    datacenter = consul.datacenter();
    if (advertise == null && !isMember) {
      advertise = new Endpoint(consul.address(), Endpoint.DEFAULT_PORT).toString();
    }
  }

  @Nullable String datacenter() {
    if (datacenter != null && !Names.isNodeName(datacenter)) {
      throw new CommandFailedException(
          "--datacenter must consist of letters, digits, - and _, not " + datacenter);
    }
    return datacenter;
  }

  /// Returns this host's name and address.
  ///
  /// @param signers the hosts whose route selects the default address; empty on the first host
  /// @throws SocketException if none of them has a route
  Applicant applicant(List<Endpoint> signers) throws IOException {
    if (regional != null) {
      Applicant given = applicantLike(regional.gateway());
      boolean isTaken = given.endpoint().equals(regional.node().endpoint());
      return isTaken ? new Applicant(given.name(), regional.gateway().endpoint()) : given;
    }
    return applicant(
        name == null ? HostName.local() : name, advertise == null ? detect(signers) : advertise);
  }

  /// Returns `previous`, with the values that options replace.
  Applicant applicantLike(Applicant previous) {
    return applicant(
        Objects.requireNonNullElse(name, previous.name()),
        Objects.requireNonNullElse(advertise, previous.endpoint().toString()));
  }

  /// Returns `previous` at the host's present address.
  Applicant applicantAfterMove(Applicant previous, List<Endpoint> signers) throws IOException {
    Applicant given = applicantLike(previous);
    return advertise != null
        ? given
        : new Applicant(given.name(), new Endpoint(detect(signers), previous.endpoint().port()));
  }

  /// Returns the name and address of a host whose disk is a copy of that of `original`.
  Applicant applicantForCopy(Applicant original, List<Endpoint> signers) throws IOException {
    Applicant own = applicant(signers);
    return advertise != null
        ? own
        : new Applicant(
            own.name(), new Endpoint(own.endpoint().host(), original.endpoint().port()));
  }

  /// Returns whether this host has the files of `node`, but is another host. An operator overrules
  /// that by repeating the node's name in --name.
  boolean isCopy(PkiFiles pki, Applicant node, Config config) throws IOException {
    HostIdentity current = HostIdentity.current();
    if (Objects.requireNonNullElse(name, current.hostName()).equalsIgnoreCase(node.name())) {
      return false;
    } else if (name != null && hasLostAddress(node, config)) {
      return true;
    }
    // This also holds for a node that advertises a DNS name, or an address behind NAT.
    boolean hasOtherAddress =
        advertise == null
            ? !HostAddresses.isBindable(config.gossip().bindAddr().getAddress())
            : !advertises(node.endpoint());
    return HostIdentity.recordedIn(pki)
        .filter(recorded -> current.isCopyOf(recorded, hasOtherAddress))
        .isPresent();
  }

  /// An address that --advertise repeats is not lost; its interface may not be up yet.
  boolean hasLostAddress(Applicant node, Config config) {
    InetAddress bound = config.gossip().bindAddr().getAddress();
    return node.endpoint().isAt(bound)
        && !advertises(node.endpoint())
        && !HostAddresses.isBindable(bound);
  }

  boolean detectsAddress() {
    return advertise == null;
  }

  /// Returns whether --advertise specifies this address.
  private boolean advertises(Endpoint address) {
    return advertise != null && applicant("node", advertise).endpoint().equals(address);
  }

  private static Applicant applicant(String nodeName, String address) {
    try {
      return new Applicant(nodeName, Endpoint.parse(address));
    } catch (IllegalArgumentException invalid) {
      throw new CommandFailedException(
          "cannot use the name "
              + nodeName
              + " and the address "
              + address
              + ": "
              + invalid.getMessage());
    }
  }

  private static String detect(List<Endpoint> signers) throws IOException {
    Ipv6Addresses ipv6 = Ipv6Addresses.current();
    if (signers.isEmpty()) {
      var stable = new LinkedHashSet<>(HostAddresses.current());
      stable.removeIf(Predicate.not(ipv6::isStable));
      return onlyAddress(stable);
    }
    for (Endpoint signer : signers) {
      try (var probe = new DatagramSocket()) {
        probe.connect(
            new InetSocketAddress(signer.host(), signer.port())); // selects a route, sends nothing
        return ipv6.stableFor(probe.getLocalAddress()).getHostAddress().replaceFirst("%.*", "");
      } catch (SocketException _) {
        // Try the next signer.
      }
    }
    throw new SocketException("cannot find a route to a signer at " + signers);
  }

  /// Returns the only address that is neither loopback nor link-local, preferring IPv4.
  static String onlyAddress(Set<InetAddress> all) {
    List<InetAddress> routable =
        all.stream()
            .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
            .toList();
    List<InetAddress> ipv4 = routable.stream().filter(Inet4Address.class::isInstance).toList();
    List<String> candidates =
        (ipv4.isEmpty() ? routable : ipv4).stream().map(InetAddress::getHostAddress).toList();
    if (candidates.size() != 1) {
      throw new CommandFailedException(
          "specify with --advertise the address at which peers reach this host; it has "
              + (candidates.isEmpty()
                  ? "only loopback or temporary addresses"
                  : String.join(", ", candidates)));
    }
    return candidates.getFirst();
  }
}
