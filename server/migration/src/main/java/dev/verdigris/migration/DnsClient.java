package dev.verdigris.migration;

import dev.verdigris.discovery.dns.LookupRequest;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/// Sends DNS queries to one server, without a retry or a change of the transport.
interface DnsClient {
  int TIMEOUT_MILLIS = 5_000;
  int UDP_BYTES_MAX = 4_096;

  byte[] exchange(byte[] query) throws IOException;

  default Message ask(String name, int type) throws IOException {
    Record question = Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN);
    return new Message(exchange(Message.newQuery(question).toWire()));
  }

  static DnsClient tcp(InetSocketAddress server) {
    return query -> {
      try (var socket = new Socket(Proxy.NO_PROXY)) {
        socket.connect(server, TIMEOUT_MILLIS);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        ByteBuffer frame = ByteBuffer.allocate(Short.BYTES + query.length);
        socket.getOutputStream().write(frame.putShort((short) query.length).put(query).array());
        var in = new DataInputStream(socket.getInputStream());
        return in.readNBytes(in.readUnsignedShort());
      }
    };
  }

  /// Like a resolver, this client discards a response from another address.
  static DnsClient udp(InetSocketAddress server) {
    return query -> {
      try (var socket = new DatagramSocket()) {
        socket.connect(server);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.send(new DatagramPacket(query, query.length));
        var response = new DatagramPacket(new byte[UDP_BYTES_MAX], UDP_BYTES_MAX);
        socket.receive(response);
        return Arrays.copyOf(response.getData(), response.getLength());
      }
    };
  }

  /// Uses the admin socket, because a node has no DNS port beside an agent with ACLs.
  static DnsClient of(LocalNode node) {
    return query -> {
      var request = new LookupRequest(Base64.getEncoder().encodeToString(query));
      return Base64.getDecoder().decode(String.valueOf(node.ask(request).getFirst()));
    };
  }
}
