package dev.verdigris.cli.nodes;

import dev.verdigris.discovery.dns.DnsClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Looks up a service in DNS at one local node.
public final class ServiceResolver {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final InetSocketAddress server;
  private final Name name;

  public ServiceResolver(InetSocketAddress server, String service) throws IOException {
    this.server = server;
    this.name = Name.fromString(service + ".service.consul.");
  }

  /// Returns the ports of the healthy instances, or none if the node is not serving DNS.
  public Set<Integer> ports() {
    return lookUp(Type.SRV).stream()
        .map(record -> ((SRVRecord) record).getPort())
        .collect(Collectors.toSet());
  }

  /// Returns the number of A records of the service.
  public int addressCount() {
    return lookUp(Type.A).size();
  }

  private List<Record> lookUp(int type) {
    Message query = Message.newQuery(Record.newRecord(name, type, DClass.IN));
    try {
      return new Message(DnsClient.exchangeOverUdp(server, query.toWire(), TIMEOUT))
          .getSection(Section.ANSWER);
    } catch (IOException failure) {
      if (failure.getCause() instanceof PortUnreachableException
          || failure.getCause() instanceof SocketTimeoutException) {
        return List.of();
      }
      throw new UncheckedIOException(failure);
    }
  }
}
