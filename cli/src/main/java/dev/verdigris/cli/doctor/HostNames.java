package dev.verdigris.cli.doctor;

import dev.verdigris.admin.HostReply;
import dev.verdigris.cli.output.TimeText;
import dev.verdigris.cli.sql.TerminalText;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Names hosts in findings, because the remedies need their names.
record HostNames(List<HostReply> hosts) {
  HostNames {
    hosts = hosts.stream().filter(host -> !host.isRemoved()).toList();
  }

  /// Returns `NAME at ADDRESS`, or only the address if no named host has it.
  String at(String address) {
    return hosts.stream()
        .filter(host -> host.address().equals(address) && !host.name().contains(":"))
        .findFirst()
        .map(host -> TerminalText.visible(host.name()) + " at " + address)
        .orElse(address);
  }

  List<String> matching(Predicate<HostReply> condition) {
    return hosts.stream().filter(condition).map(HostReply::name).toList();
  }

  HostNames without(Set<String> addresses) {
    return new HostNames(
        hosts.stream().filter(host -> !addresses.contains(host.address())).toList());
  }

  /// Returns the hosts whose agent is down although they have not left, each with its state.
  List<String> down() {
    return hosts.stream()
        .filter(host -> host.agent().equals("down") && !host.state().equals("left"))
        .map(HostNames::withState)
        .toList();
  }

  private static String withState(HostReply host) {
    return host.since() == null
        ? host.name()
        : "%s (%s since %s)".formatted(host.name(), host.state(), TimeText.of(host.since()));
  }
}
