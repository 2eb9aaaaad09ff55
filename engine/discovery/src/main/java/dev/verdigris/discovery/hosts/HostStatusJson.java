package dev.verdigris.discovery.hosts;

import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.healthprotocol.HostStatus;
import dev.verdigris.healthprotocol.HostStatus.Reboot;
import dev.verdigris.healthprotocol.HostStatus.Silence;
import dev.verdigris.healthprotocol.HostStatus.Standing;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The stored form of a [HostStatus]. It has the names of the enum constants, and Unix times in milliseconds.
///
/// @param now a moment, whose Unix time is `unixMillis`
record HostStatusJson(Moment now, long unixMillis) {
  String write(HostStatus status) {
    var json = new TreeMap<String, Object>();
    json.put("verdict", status.verdict().name());
    json.put("left", status.hasLeft());
    if (status.bootId() != null) {
      json.put("boot_id", status.bootId());
    }
    Identity member = status.member();
    if (member != null) {
      json.put("ip", HexFormat.of().formatHex(member.address().ip()));
      json.put("port", member.address().port());
      json.put("generation", member.generation().ntp64());
    }
    Silence silence = status.silence();
    if (silence != null) {
      json.put("silent_since", toMillis(silence.since()));
      json.put("restart", convert(silence.restart(), this::toMillis));
      json.put("host", silence.host().name());
      json.put("exceptions", convert(silence.exceptions(), Standing::name));
    }
    Reboot reboot = status.reboot();
    if (reboot != null) {
      json.put("rebooted_at", toMillis(reboot.seenAt()));
      json.put("unconfirmed", reboot.unconfirmed().stream().sorted().toList());
    }
    return Json.write(json);
  }

  /// Returns null if the text is damaged, or has a form of a later release.
  @Nullable HostStatus read(String text, ActorId actor, ClusterId cluster) {
    try {
      return Json.parse(text) instanceof Map<?, ?> json ? read(json, actor, cluster) : null;
    } catch (InvalidDefinitionException | IllegalArgumentException _) {
      return null;
    }
  }

  private HostStatus read(Map<?, ?> json, ActorId actor, ClusterId cluster) {
    Identity member = null;
    Silence silence = null;
    Reboot reboot = null;
    if (json.get("ip") instanceof String ip) {
      var address = NodeAddress.of(HexFormat.of().parseHex(ip), (int) number(json.get("port")));
      member = new Identity(actor, address, new Timestamp(number(json.get("generation"))), cluster);
    }
    if (json.get("restart") instanceof Map<?, ?> restart
        && json.get("exceptions") instanceof Map<?, ?> exceptions) {
      silence =
          new Silence(
              toPast(number(json.get("silent_since"))),
              convert(restart, each -> toMoment(number(each))),
              Standing.valueOf(String.valueOf(json.get("host"))),
              convert(exceptions, each -> Standing.valueOf(String.valueOf(each))));
    }
    if (json.get("unconfirmed") instanceof List<?> ids) {
      reboot =
          new Reboot(
              toPast(number(json.get("rebooted_at"))),
              ids.stream().map(String::valueOf).collect(Collectors.toSet()));
    }
    return new HostStatus(
        member,
        json.get("boot_id") instanceof String bootId ? bootId : null,
        Verdict.valueOf(String.valueOf(json.get("verdict"))),
        Boolean.TRUE.equals(json.get("left")),
        silence,
        reboot);
  }

  /// The clock may have been set back since the time was stored.
  Moment toPast(long millis) {
    return toMoment(Math.min(millis, unixMillis));
  }

  private Moment toMoment(long millis) {
    return now.plus(Duration.ofMillis(millis - unixMillis));
  }

  private long toMillis(Moment moment) {
    return unixMillis + moment.since(now).toMillis();
  }

  /// Returns whether the clock has been set since this was created.
  boolean isOutdatedAt(Moment later, long laterUnixMillis) {
    return Math.abs(toMillis(later) - laterUnixMillis) > 1_000;
  }

  private static long number(@Nullable Object value) {
    return Long.parseLong(String.valueOf(value));
  }

  private static <A, B> Map<String, B> convert(Map<?, A> map, Function<A, B> converter) {
    var converted = new TreeMap<String, B>();
    map.forEach((key, value) -> converted.put(String.valueOf(key), converter.apply(value)));
    return converted;
  }
}
