package dev.verdigris.discovery.consulapi.endpoints;

import static dev.verdigris.discovery.consulapi.json.JsonType.STRING;

import dev.verdigris.discovery.consulapi.json.JsonType;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.json.JsonBytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Writes the same bytes as [ConsulJson#HEALTH_ENTRY], for the most frequent lookup. It copies
/// repeated parts, and avoids that type's two virtual calls per field. Thread-safe.
final class HealthEntryWriter {
  private static final int CACHED_HOSTS_MAX = 1_024;
  private static final int CACHED_BYTES_MAX = 2_048;

  private static final byte[] SERVICE = field("Service");
  private static final byte[] TAGS = field("Tags");
  private static final byte[] ADDRESS = field("Address");
  private static final byte[] META = field("Meta");
  private static final byte[] PORT = field("Port");
  private static final byte[] PASSING = ascii(",\"Weights\":{\"Passing\":");
  private static final byte[] WARNING = field("Warning");
  private static final byte[] NO_OVERRIDE = ascii("},\"EnableTagOverride\":false");
  private static final byte[] CREATE_INDEX = field("CreateIndex");
  private static final byte[] MODIFY_INDEX = field("ModifyIndex");
  private static final byte[] NAME = field("Name");
  private static final byte[] STATUS = field("Status");
  private static final byte[] NOTES = field("Notes");
  private static final byte[] OUTPUT = field("Output");
  private static final byte[] SERVICE_ID = field("ServiceID");
  private static final byte[] SERVICE_NAME = field("ServiceName");
  private static final byte[] SERVICE_TAGS = field("ServiceTags");
  private static final byte[] TYPE = field("Type");
  private static final byte[] DEFINITION = field("Definition");

  /// What the entries of one host have in common.
  ///
  /// @param head the entry up to the instance's ID
  /// @param checks the field `Checks` up to the end of the host's own checks
  /// @param checkHead a check of an instance up to its ID
  private record HostParts(NodeView host, byte[] head, byte[] checks, byte[] checkHead) {}

  /// A collision replaces the older host. The elements are immutable, so races are harmless.
  private final @Nullable HostParts[] hosts = new HostParts[CACHED_HOSTS_MAX];

  void write(JsonBytes out, Instance instance) {
    Service service = instance.service();
    if (!service.extras().equals(Service.Extras.NONE)) {
      ConsulJson.HEALTH_ENTRY.write(out, instance);
      return;
    }
    HostParts host = partsOf(instance.host());
    STRING.write(out.raw(host.head), service.id());
    STRING.write(out.raw(SERVICE), service.name());
    int tagsFrom = out.raw(TAGS).length();
    ConsulJson.STRINGS.write(out, service.tags());
    int tagsTo = out.length();
    STRING.write(out.raw(ADDRESS), service.address());
    ConsulJson.STRING_MAP.write(out.raw(META), service.meta());
    out.raw(PORT).number(service.port());
    out.raw(PASSING).number(service.weights().passing());
    out.raw(WARNING).number(service.weights().warning());
    int indexesFrom = out.raw(NO_OVERRIDE).length();
    out.raw(CREATE_INDEX).number(instance.createIndex());
    int indexesTo = out.raw(MODIFY_INDEX).number(instance.modifyIndex()).raw('}').length();
    out.raw(host.checks);
    boolean isFirst = instance.host().checks().isEmpty();
    for (Check check : instance.checks()) {
      STRING.write((isFirst ? out : out.raw(',')).raw(host.checkHead), check.id());
      isFirst = false;
      STRING.write(out.raw(NAME), check.name());
      STRING.write(out.raw(STATUS), check.status().label());
      STRING.write(out.raw(NOTES), check.notes());
      STRING.write(out.raw(OUTPUT), check.output());
      STRING.write(out.raw(SERVICE_ID), check.serviceId());
      STRING.write(out.raw(SERVICE_NAME), service.name());
      out.raw(SERVICE_TAGS).raw(out.array(), tagsFrom, tagsTo);
      STRING.write(out.raw(TYPE), check.type());
      String definition = check.definition();
      JsonType.VERBATIM.write(out.raw(DEFINITION), definition.isEmpty() ? "{}" : definition);
      out.raw(out.array(), indexesFrom, indexesTo);
    }
    out.raw(']').raw('}');
  }

  /// A change to a node replaces its view, so the cache compares identities.
  private HostParts partsOf(NodeView host) {
    int slot = Math.floorMod(host.name().hashCode(), CACHED_HOSTS_MAX);
    HostParts parts = hosts[slot];
    if (parts == null || parts.host != host) {
      parts = render(host);
      hosts[slot] = parts.head.length + parts.checks.length <= CACHED_BYTES_MAX ? parts : null;
    }
    return parts;
  }

  private static HostParts render(NodeView host) {
    var head = new JsonBytes().raw("{\"Node\":");
    ConsulJson.NODE.write(head, host);
    var checks = new JsonBytes().raw(field("Checks"));
    JsonType.listOf(ConsulJson.CHECK).write(checks, CheckEntry.of(host).toList());
    var checkHead = new JsonBytes().raw("{\"Node\":");
    STRING.write(checkHead, host.name());
    return new HostParts(
        host,
        head.raw(",\"Service\":{\"ID\":").toByteArray(),
        Arrays.copyOf(checks.array(), checks.length() - 1), // without the bracket
        checkHead.raw(field("CheckID")).toByteArray());
  }

  private static byte[] field(String name) {
    return ascii(",\"" + name + "\":");
  }

  private static byte[] ascii(String json) {
    return json.getBytes(StandardCharsets.US_ASCII);
  }
}
