package dev.verdigris.cli.setup;

import dev.verdigris.cli.support.CommandFailedException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;

/// Tells this host's stable IPv6 addresses from those that expire, such as privacy addresses
/// (RFC 8981). The kernel prefers the latter as the source of a connection, and the JDK has no API
/// for the difference.
record Ipv6Addresses(List<Entry> entries) {
  private static final Path KERNEL_TABLE = Path.of("/proc/net/if_inet6");

  /// `IFA_F_TEMPORARY`, `IFA_F_DADFAILED` and `IFA_F_DEPRECATED`.
  private static final int UNSTABLE_FLAGS = 0x01 | 0x08 | 0x20;

  record Entry(InetAddress address, String device, boolean isStable) {}

  /// Returns no entries on a system without the table, so that every address counts as stable.
  static Ipv6Addresses current() throws IOException {
    return parse(Files.isReadable(KERNEL_TABLE) ? Files.readAllLines(KERNEL_TABLE) : List.of());
  }

  /// @param lines each has the address, interface index, prefix length, scope, flags and interface
  static Ipv6Addresses parse(List<String> lines) throws IOException {
    var entries = new ArrayList<Entry>();
    for (String line : lines) {
      String[] fields = line.strip().split("\\s+", -1);
      entries.add(
          new Entry(
              InetAddress.getByAddress(HexFormat.of().parseHex(fields[0])),
              fields[5],
              (HexFormat.fromHexDigits(fields[4]) & UNSTABLE_FLAGS) == 0));
    }
    return new Ipv6Addresses(entries);
  }

  boolean isStable(InetAddress address) {
    return entries.stream().noneMatch(each -> each.address().equals(address) && !each.isStable());
  }

  /// Returns `address` if it is stable, and otherwise the stable address of its interface that has the
  /// longest prefix in common with it.
  ///
  /// @throws CommandFailedException if there is none
  InetAddress stableFor(InetAddress address) {
    if (isStable(address)) {
      return address;
    }
    List<String> devices =
        entries.stream().filter(each -> each.address().equals(address)).map(Entry::device).toList();
    return entries.stream()
        .filter(each -> each.isStable() && devices.contains(each.device()))
        .map(Entry::address)
        .filter(each -> !each.isLinkLocalAddress())
        .max(
            Comparator.comparingInt(
                each -> Arrays.mismatch(each.getAddress(), address.getAddress())))
        .orElseThrow(() ->
            new CommandFailedException(
                "this host reaches the cluster only from the temporary address "
                    + address.getHostAddress()
                    + ", which will expire; give it a stable address, or specify one with"
                    + " --advertise"));
  }
}
