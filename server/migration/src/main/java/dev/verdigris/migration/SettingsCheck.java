package dev.verdigris.migration;

import dev.verdigris.discovery.definition.GoDuration;
import dev.verdigris.migration.KnownSettings.Group;
import dev.verdigris.migration.KnownSettings.Lost;
import dev.verdigris.migration.KnownSettings.Names;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// Accounts for every setting of an agent. It prints no value but a default, because an unknown one may be a secret.
///
/// Neither source is enough: the files lack the command line, and the agent's API can lack reloads.
final class SettingsCheck {
  /// The API replaces a secret with `hidden`, whether or not it is set.
  private static final Set<String> UNSET = Set.of("", "0", "0.0", "0s", "false", "hidden");

  private final SettingValues inFiles;
  private final SettingValues reported = new SettingValues();
  private final Findings found;

  private SettingsCheck(ConsulAgent agent, AgentFiles files, Findings found) {
    this.inFiles = files.settings();
    this.found = found;
    agent.settings().forEach(reported::add);
  }

  static void run(ConsulAgent agent, AgentFiles files, Findings found) {
    var check = new SettingsCheck(agent, files, found);
    KnownSettings.LOST.forEach(check::checkLost);
    check.checkUnknown();
    check.checkOrigin("recursors", "DNSRecursors");
    check.checkOrigin("dns_config.only_passing", "DNSOnlyPassing");
    check.checkOrigin("dns_config.service_ttl", "DNSServiceTTL");
    check.checkTtls(AgentDns.read(agent, files));
  }

  private void checkLost(Lost setting) {
    List<String> differing =
        Stream.concat(
                valuesOf(inFiles, setting.names().keys()),
                valuesOf(reported, setting.names().fields()))
            .filter(value -> !isSame(value, setting.onNode()))
            .toList();
    if (differing.stream().anyMatch(value -> !isSame(value, setting.byDefault()))) {
      String description = setting.key() + " would have no effect: " + setting.advice();
      found
          .losses()
          .add(
              setting.kind() == Loss.Kind.SETTING
                  ? Loss.ofSetting(setting.key(), description)
                  : setting.kind().of(description));
    } else if (!differing.isEmpty() && !setting.byDefault().isEmpty()) {
      found
          .differences()
          .add("%s = %s: %s".formatted(setting.key(), setting.byDefault(), setting.advice()));
    }
  }

  private static Stream<String> valuesOf(SettingValues values, Names names) {
    return values.names().stream().filter(names::contains).map(values::last);
  }

  /// @param known empty for zero, false or nothing
  private static boolean isSame(String value, String known) {
    Duration duration = GoDuration.parse(value);
    return known.isEmpty()
        ? UNSET.contains(value) || Duration.ZERO.equals(duration)
        : value.equals(known) || (duration != null && duration.equals(GoDuration.parse(known)));
  }

  private void checkUnknown() {
    for (String key : inFiles.names()) {
      if (!isKnown(key, Group::keys)) {
        addLoss(key, "Verdigris does not know this setting");
      }
    }
    for (String field : reported.names()) {
      if (!UNSET.containsAll(reported.all(field)) && !isKnown(field, Group::fields)) {
        addLoss(
            field, "Verdigris does not know this field of the agent's DebugConfig, or its default");
      }
    }
  }

  private static boolean isKnown(String name, Function<Group, Names> form) {
    return form.apply(KnownSettings.CARRIED).contains(name)
        || KnownSettings.HARMLESS.stream().anyMatch(each -> form.apply(each).contains(name))
        || KnownSettings.LOST.stream().anyMatch(each -> form.apply(each.names()).contains(name));
  }

  /// A value that no file has is on the agent's command line, or was removed by a reload.
  private void checkOrigin(String key, String field) {
    if (valuesOf(reported, Names.of(field)).anyMatch(value -> !isSame(value, ""))
        && inFiles.names().stream().noneMatch(Names.of(key)::contains)) {
      found
          .decisions()
          .add(
              "the agent reports "
                  + key
                  + ", which none of its files sets, and the node will get that value; if you have"
                  + " removed it, restart the agent first");
    }
  }

  private void checkTtls(AgentDns dns) {
    String advice =
        "all records get the TTL of service_ttl \"*\", " + dns.ttlSeconds() + " seconds";
    if (!dns.hasOneServiceTtl()) {
      addLoss("dns_config.service_ttl", advice + "; for another one, use a prepared query");
    }
    if (dns.nodeTtlSeconds() != 0 && dns.nodeTtlSeconds() != dns.ttlSeconds()) {
      addLoss("dns_config.node_ttl", advice);
    }
  }

  private void addLoss(String name, String reason) {
    found.losses().add(Loss.ofSetting(name, name + " would have no effect: " + reason));
  }
}
