package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.config.AddressText;
import dev.verdigris.config.Config;
import dev.verdigris.config.TomlText;
import dev.verdigris.discovery.dns.DnsConfig;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.regions.RegionsConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The keys of `[discovery]` that a node copies from its agent: when it is set up, and again at the
/// take-over.
///
/// @param wanAddress empty if it is `address`
record CarriedSettings(
    String address,
    String wanAddress,
    boolean translatesWan,
    Map<String, String> meta,
    String domain,
    boolean onlyPassing,
    long ttlSeconds,
    List<InetSocketAddress> recursors) {
  private static final String TABLE = "[discovery]\n";

  CarriedSettings {
    wanAddress = wanAddress.equals(address) ? "" : wanAddress;
  }

  static CarriedSettings of(ConsulAgent agent, AgentDns dns) {
    return new CarriedSettings(
        agent.address(),
        text(agent.settings(), "AdvertiseAddrWAN"),
        flag(agent.settings(), "TranslateWANAddrs"),
        ApiEntries.ownMeta(agent.meta()),
        dns.domain(),
        dns.onlyPassing(),
        dns.ttlSeconds(),
        dns.recursorAddresses());
  }

  /// Returns the settings of a node. Its recursors are no loss if the agent has none, and the
  /// comparison of the catalogs covers an address that it has chosen itself.
  private CarriedSettings effectiveIn(Config config) {
    DiscoveryConfig discovery = config.get(DiscoveryConfig.class);
    RegionsConfig regions = discovery.frontEnd(RegionsConfig.class);
    DnsConfig dns = discovery.frontEnd(DnsConfig.class);
    return new CarriedSettings(
        Objects.requireNonNullElse(discovery.host().address(), address),
        Objects.requireNonNullElse(regions.wanAddress(), ""),
        regions.translatesWan(),
        discovery.host().meta(),
        dns.domain(),
        dns.onlyPassing(),
        dns.ttlSeconds(),
        recursors.isEmpty() ? recursors : dns.recursors());
  }

  /// Returns the line of TOML for each key, which is a comment if the key is not set.
  Map<String, String> lines() {
    var values = new LinkedHashMap<String, String>();
    values.put("advertise_addr", TomlText.quote(address));
    values.put("advertise_addr_wan", wanAddress.isEmpty() ? "" : TomlText.quote(wanAddress));
    values.put("translate_wan_addrs", Boolean.toString(translatesWan));
    values.put("node_meta", ConfigFragment.list(new TreeMap<>(meta).entrySet()));
    values.put("dns_domain", TomlText.quote(domain));
    values.put("dns_only_passing", Boolean.toString(onlyPassing));
    values.put("dns_ttl_secs", Long.toString(ttlSeconds));
    values.put(
        "dns_recursors", ConfigFragment.list(recursors.stream().map(AddressText::of).toList()));
    values.replaceAll(
        (key, value) -> value.isEmpty() ? "# " + key + " is not set" : key + " = " + value);
    return values;
  }

  /// Returns those of the [#lines] for which a node has another value.
  Map<String, String> missingIn(Config config) {
    Map<String, String> missing = lines();
    missing.entrySet().removeAll(effectiveIn(config).lines().entrySet());
    return missing;
  }

  /// Updates the file of [BesideConsul], and reloads the node.
  ///
  /// @return a loss for each key that the operator's own configuration overrides
  List<Loss> applyTo(LocalNode node, Report report) throws IOException {
    Map<String, String> missing = missingIn(node.config());
    if (missing.isEmpty()) {
      return List.of();
    }
    ConfigFragment file = node.fragment(BesideConsul.FILE);
    String before = file.read();
    boolean isApplied = false;
    try {
      file.write(withLines(before, missing));
      node.ask(new AdminCommand.Reload(false));
      isApplied = true;
    } finally {
      if (!isApplied) {
        file.write(before);
      }
    }
    Map<String, String> overridden = missingIn(node.locator().readConfig());
    var losses = new ArrayList<Loss>();
    missing.forEach((key, line) -> {
      if (overridden.containsKey(key)) {
        losses.add(
            Loss.ofSetting(key, "the node's own configuration overrides the agent's " + line));
      } else {
        report.line("Updated " + BesideConsul.FILE + ": " + line);
      }
    });
    return losses;
  }

  private static String withLines(String toml, Map<String, String> lines) {
    String rest = toml.contains(TABLE) ? toml : toml + "\n" + TABLE;
    for (String key : lines.keySet()) {
      rest = rest.replaceAll("(?md)^(# )?" + Pattern.quote(key) + "[ =].*\\n?", "");
    }
    return rest.replace(TABLE, TABLE + String.join("\n", lines.values()) + "\n");
  }
}
