package dev.verdigris.discovery.dns;

import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/// Builds the records of instances and nodes, with Consul's names.
///
/// @param origin the domain of the catalog
record CatalogRecords(Name origin) {
  private static final int SRV_PRIORITY = 1;
  private static final int SRV_WEIGHT_MAX = 65_535;

  /// Returns what a name has that stands for `all`. Only SRV records have weights, so the other types
  /// leave out drained instances, unless all are drained.
  ///
  /// @param type A, AAAA, ANY, CNAME or SRV
  Answer ofInstances(List<Instance> all, int type) {
    if (all.isEmpty()) {
      return Answer.NO_SUCH_NAME;
    }
    List<Instance> instances = type == Type.SRV ? all : withoutDrained(all);
    boolean hasAddress =
        instances.stream()
            .anyMatch(instance -> ip(instance, Type.A) != null || ip(instance, Type.AAAA) != null);
    if (type == Type.ANY && hasAddress) {
      Answer ipv4 = ofInstances(instances, Type.A);
      return ipv4 instanceof Answer.Records ? ipv4 : ofInstances(instances, Type.AAAA);
    }
    var records = new ArrayList<Rdata>(instances.size());
    for (Instance instance : instances) {
      Rdata record;
      if (type == Type.SRV) {
        record = location(instance);
      } else {
        record = hasAddress ? address(ip(instance, type), type) : alias(hostAddress(instance));
      }
      if (record != null) {
        records.add(record.at(instance.node().name()));
      }
    }
    return type == Type.SRV || hasAddress || records.isEmpty()
        ? Answer.of(RecordSet.of(records))
        : new Answer.Alias(RecordSet.of(records));
  }

  private static List<Instance> withoutDrained(List<Instance> instances) {
    int drained = 0;
    for (Instance each : instances) {
      drained += each.isDrained() ? 1 : 0;
    }
    return drained == 0 || drained == instances.size()
        ? instances
        : instances.stream().filter(each -> !each.isDrained()).toList();
  }

  /// Returns the main IP address, or the tagged one if only that has the family of `type`.
  private @Nullable InetAddress ip(Instance instance, int type) {
    InetAddress main = mainIp(instance);
    if (!lacksFamily(main, type)) {
      return main;
    }
    Service.TaggedAddress tagged = instance.service().extras().taggedAddresses().get(tag(type));
    if (tagged != null) {
      return parseOrElse(tagged.address(), main);
    }
    return usesNodeAddress(instance) ? ip(instance.host(), type) : main;
  }

  private @Nullable InetAddress mainIp(Instance instance) {
    return refersToItself(instance) ? instance.host().ip() : instance.ip();
  }

  private String hostAddress(Instance instance) {
    return refersToItself(instance) ? instance.node().address() : instance.address();
  }

  private boolean usesNodeAddress(Instance instance) {
    return instance.service().address().isEmpty() || refersToItself(instance);
  }

  /// Returns whether the address of an instance is a name `[TAG.]SERVICE.service[.DC]` that selects
  /// this very instance. As an alias, it would never lead to an IP address.
  private boolean refersToItself(Instance instance) {
    Service service = instance.service();
    Name name = instance.ip() == null ? Names.tryAbsolute(service.address()) : null;
    if (name == null || !name.subdomain(origin)) {
      return false;
    }
    List<String> labels = Names.labelsBelow(origin, name);
    int kind = labels.lastIndexOf("service");
    if (kind < 1 || !labels.get(kind - 1).equalsIgnoreCase(service.name())) {
      return false;
    }
    String tag = String.join(".", labels.subList(0, kind - 1));
    String datacenter = String.join(".", labels.subList(kind + 1, labels.size()));
    String own = instance.node().datacenter();
    return (tag.isEmpty() || service.hasTag(tag))
        && Stream.of("", own, own + ".dc").anyMatch(datacenter::equalsIgnoreCase);
  }

  /// Does the same as [#ip(Instance, int)] for a node.
  static @Nullable InetAddress ip(NodeView node, int type) {
    return lacksFamily(node.ip(), type)
        ? parseOrElse(node.node().taggedAddresses().get(tag(type)), node.ip())
        : node.ip();
  }

  private static boolean lacksFamily(@Nullable InetAddress ip, int type) {
    return type == Type.A
        ? !(ip instanceof Inet4Address)
        : type == Type.AAAA && !(ip instanceof Inet6Address);
  }

  private static String tag(int type) {
    return type == Type.A ? "lan_ipv4" : "lan_ipv6";
  }

  private static @Nullable InetAddress parseOrElse(
      @Nullable String text, @Nullable InetAddress other) {
    InetAddress ip = text == null ? null : NetUtil.createInetAddressFromIpAddressString(text);
    return ip == null ? other : ip;
  }

  /// Returns null for an address that is not a host name, such as a URL or the path of a socket.
  private static @Nullable Name hostName(String address) {
    return dev.verdigris.discovery.definition.Names.isNodeName(address)
        ? Names.tryAbsolute(address)
        : null;
  }

  /// Returns what the name of one host has.
  ///
  /// @param ip null if `address` is a host name
  static Answer ofHost(@Nullable InetAddress ip, String address, int type) {
    Rdata record = ip == null ? alias(address) : address(ip, type);
    if (record == null) {
      return Answer.NO_DATA;
    }
    return ip == null ? new Answer.Alias(RecordSet.of(record)) : Answer.of(RecordSet.of(record));
  }

  /// Returns the TXT records of a node. As in Consul, a key that starts with `rfc1035-` gives
  /// its value alone.
  static Answer metadataOf(Node node) {
    var records = new ArrayList<Rdata>();
    node.meta()
        .forEach((key, value) ->
            records.add(Rdata.text(key.startsWith("rfc1035-") ? value : key + "=" + value)));
    return Answer.of(RecordSet.of(records));
  }

  /// Returns the NS record for a node.
  Rdata nameServer(Node node, @Nullable InetAddress ip) {
    Name name = nameOf(node);
    Name target = name == null ? Names.child("ns", origin) : name;
    return Rdata.of(new NSRecord(Name.root, DClass.IN, 0, target))
        .pointingTo(target, ip == null ? null : Rdata.of(ip));
  }

  /// Returns `NODE.node.DC.consul`, or null if that is not a valid DNS name.
  @Nullable Name nameOf(Node node) {
    return nameOf(node.name(), "node", node.datacenter());
  }

  @Nullable Name nameOf(String name, String kind, String datacenter) {
    return Names.tryChild(name + "." + kind + "." + datacenter, origin);
  }

  private static @Nullable Rdata address(@Nullable InetAddress ip, int type) {
    Rdata record = ip == null ? null : Rdata.of(ip);
    return record != null && (record.type() == type || type == Type.ANY) ? record : null;
  }

  private static @Nullable Rdata alias(String host) {
    Name target = hostName(host);
    return target == null ? null : Rdata.alias(target);
  }

  private @Nullable Rdata location(Instance instance) {
    Name target = target(instance);
    if (target == null) {
      return null;
    }
    InetAddress ip = mainIp(instance);
    int weight = Math.clamp(instance.weight(), 0, SRV_WEIGHT_MAX);
    return Rdata.of(
            new SRVRecord(
                Name.root, DClass.IN, 0, SRV_PRIORITY, weight, instance.service().port(), target))
        .pointingTo(target, ip == null ? null : Rdata.of(ip));
  }

  private @Nullable Name target(Instance instance) {
    InetAddress ip = mainIp(instance);
    if (ip == null) {
      return hostName(hostAddress(instance));
    }
    Node node = instance.node();
    Name nodeName = usesNodeAddress(instance) ? nameOf(node) : null;
    return nodeName != null
        ? nodeName
        : nameOf(HexFormat.of().formatHex(ip.getAddress()), "addr", node.datacenter());
  }
}
