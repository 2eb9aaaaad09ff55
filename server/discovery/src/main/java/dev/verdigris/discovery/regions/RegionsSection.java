package dev.verdigris.discovery.regions;

import dev.verdigris.component.Component;
import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.discovery.definition.Names;
import dev.verdigris.discovery.federation.Summary;
import dev.verdigris.discovery.frontend.DiscoveryContext;
import dev.verdigris.discovery.frontend.FrontEndType;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Declares the keys of [RegionsConfig].
public final class RegionsSection implements FrontEndType<RegionsConfig> {
  private static final Key<List<String>> SERVICES =
      Key.of("discovery.export_services", Types.listOf(RegionsSection::pattern))
          .orElse(List.of("*"))
          .reloadable()
          .describe(
              "The services that a gateway [exports to other regions](discovery.md#regions). A"
                  + " final `*` matches any suffix. Use the same value on all gateways of a"
                  + " region.");
  private static final Key<Long> EXPORTED_MAX =
      Key.of("discovery.export_instances", Types.number(1, Summary.INSTANCES_MAX))
          .orElse(5L)
          .reloadable()
          .describe(
              "The most instances in the summary of a service, up to 32. Use the same value on"
                  + " all gateways of a region.");

  private static final Key<Duration> LAST_KNOWN_MAX =
      Key.of("discovery.keep_silent_region_for", Types.seconds(0, Duration.ofDays(365).toSeconds()))
          .orElse(RegionsConfig.LAST_KNOWN_DEFAULT)
          .reloadable()
          .describe(
              "Seconds for which the instances of a [silent"
                  + " region](discovery.md#silent-regions) remain a last resort.");
  private static final Key<String> WAN_ADDRESS =
      Key.of("discovery.advertise_addr_wan", RegionsSection::host)
          .reloadable()
          .describeDefault("`advertise_addr`")
          .describe("This node's [address for other regions](discovery.md#wan-addresses).");
  private static final Key<Boolean> TRANSLATES_WAN =
      Key.of("discovery.translate_wan_addrs", Types.FLAG)
          .orElse(false)
          .reloadable()
          .describe("Return the WAN addresses of instances in other regions.");

  private static String host(Setting setting) throws InvalidValueException {
    String text = Types.TEXT.read(setting);
    if (!Names.isHost(text)) {
      throw new InvalidValueException(
          setting, "an IP address or host name that other regions can connect to, without a port");
    }
    return text;
  }

  private static String pattern(Setting setting) throws InvalidValueException {
    String text = Types.TEXT.read(setting);
    if (!text.matches("[^*]+\\*?|\\*")) {
      throw new InvalidValueException(setting, "a service name, or a prefix followed by *");
    }
    return text.toLowerCase(Locale.ROOT);
  }

  @Override
  public Class<RegionsConfig> type() {
    return RegionsConfig.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(SERVICES, EXPORTED_MAX, LAST_KNOWN_MAX, WAN_ADDRESS, TRANSLATES_WAN);
  }

  @Override
  public RegionsConfig read(Values values) {
    return new RegionsConfig(
        values.get(SERVICES),
        values.get(EXPORTED_MAX).intValue(),
        values.get(LAST_KNOWN_MAX),
        values.find(WAN_ADDRESS).orElse(null),
        values.get(TRANSLATES_WAN));
  }

  @Override
  public Component<RegionsConfig> create(DiscoveryContext context, RegionsConfig config) {
    // Whatever other regions export, most of the catalog's memory remains for the own one.
    long importedBytesMax = MemoryPlan.PROCESS.limitBytes(MemoryUse.CATALOG) / 3;
    return new RegionsComponent(
        context.server().node(), context.catalog(), config, importedBytesMax);
  }
}
