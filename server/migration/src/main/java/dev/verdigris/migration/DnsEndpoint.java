package dev.verdigris.migration;

import dev.verdigris.discovery.dns.DnsClient;
import dev.verdigris.discovery.dns.LookupRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Base64;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/// Sends DNS queries to one server, without a retry or a change of the transport.
interface DnsEndpoint {
  Duration TIMEOUT = Duration.ofSeconds(5);

  byte[] exchange(byte[] query) throws IOException;

  default Message ask(String name, int type) throws IOException {
    Record question = Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN);
    return new Message(exchange(Message.newQuery(question).toWire()));
  }

  static DnsEndpoint tcp(InetSocketAddress server) {
    return query -> DnsClient.exchangeOverTcp(server, query, TIMEOUT);
  }

  /// Like a resolver, this discards a response from another address.
  static DnsEndpoint udp(InetSocketAddress server) {
    return query -> DnsClient.exchangeOverUdp(server, query, TIMEOUT);
  }

  /// Uses the admin socket, because a node has no DNS port beside an agent with ACLs.
  static DnsEndpoint of(LocalNode node) {
    return query -> {
      var request = new LookupRequest(Base64.getEncoder().encodeToString(query));
      return Base64.getDecoder().decode(String.valueOf(node.ask(request).getFirst()));
    };
  }
}
