package dev.verdigris.discovery.dns;

import dev.verdigris.discovery.catalog.LimitedCatalogs;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.queries.QueryIndex;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// A catalog with the nodes `a` (local), `b` and, in another datacenter, `far`, and a responder.
final class DnsFixture {
  static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  static final DnsConfig CONFIG =
      new DnsConfig(List.of(ANY_PORT), "consul", 0, false, true, 4_096, List.of(), List.of());

  final MemoryCatalog catalog = LimitedCatalogs.create(Node.of("a", "10.0.0.1"));
  final DnsStats stats = new DnsStats();
  Responder responder = new Responder(catalog, () -> QueryIndex.EMPTY, List.of(), CONFIG, stats);

  static DnsFixture ready() {
    var fixture = new DnsFixture();
    fixture.catalog.edit(edit ->
        edit.putNode(fixture.catalog.localNode())
            .putNode(new Node("b", "b", "10.0.0.2", "dc1", Map.of(), Map.of("rack", "r1")))
            .putNode(new Node("far", "far", "10.9.0.1", "dc2", Map.of(), Map.of())));
    fixture.catalog.markReady();
    return fixture;
  }

  static ConditionFactory await() {
    return Awaitility.await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofSeconds(60));
  }

  void register(String node, Service service) {
    catalog.edit(edit -> edit.putService(node, service));
  }

  /// Registers instances with the addresses 10.1.x.y and the tag `all`.
  void registerMany(String name, int count) {
    catalog.edit(edit -> {
      for (int i = 0; i < count; i++) {
        String address = "10.1." + i / 256 + "." + i % 256;
        edit.putService("a", Service.of(name + i, name, address, 80, "all"));
      }
    });
  }

  void setStatus(String node, String id, Status status) {
    catalog.edit(edit -> edit.putCheck(node, Check.of("service:" + id, id, status)));
  }

  static Message query(String name, String type) {
    return Message.newQuery(
        Record.newRecord(Name.fromConstantString(name + "."), Type.value(type), DClass.IN));
  }

  static Message withEdns(Message query, OPTRecord edns) {
    query.addRecord(edns, Section.ADDITIONAL);
    return query;
  }

  Message send(Message query, Transport transport) {
    return parse(
        Objects.requireNonNull(
                responder.respond(
                    query.toWire(), transport, InetAddress.getLoopbackAddress(), Runnable::run))
            .join());
  }

  Message send(String name, String type) {
    return send(query(name, type), Transport.UDP);
  }

  static Message parse(byte[] response) {
    try {
      return new Message(response);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /// Returns the sorted answers as `TYPE data`, or else `NODATA` or the response code.
  String lookup(String name, String type) {
    return summary(send(name, type));
  }

  static String summary(Message response) {
    if (response.getRcode() != Rcode.NOERROR) {
      return Rcode.string(response.getRcode());
    }
    List<String> answers = records(response, Section.ANSWER);
    return answers.isEmpty() ? "NODATA" : String.join("; ", answers.stream().sorted().toList());
  }

  static List<String> records(Message response, int section) {
    return response.getSection(section).stream()
        .map(record -> Type.string(record.getType()) + " " + record.rdataToString())
        .toList();
  }
}
