package dev.verdigris.node.transport;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// A loopback DNS server that returns the same addresses for every name, and one SRV record for
/// every service.
final class DnsServer implements AutoCloseable {
  private static final int HEADER_BYTES = 12;
  private static final int TYPE_A = 1;
  private static final int TYPE_AAAA = 28;
  private static final int TYPE_SRV = 33;

  /// The SRV record data: priority, weight, port 7001 and the target `node-1.test`.
  private static final byte[] SRV_DATA =
      "\0\1\0\1\u001b\u0059\6node-1\4test\0".getBytes(StandardCharsets.ISO_8859_1);

  private static final int NAME_ERROR = 3;

  private final DatagramSocket socket;
  private final List<InetAddress> addresses;
  private final Queue<String> queriedNames = new ConcurrentLinkedQueue<>();

  private DnsServer(DatagramSocket socket, List<InetAddress> addresses) {
    this.socket = socket;
    this.addresses = addresses;
  }

  static DnsServer answering(String... ips) throws IOException {
    var server =
        new DnsServer(
            new DatagramSocket(0, InetAddress.getLoopbackAddress()),
            Arrays.stream(ips).map(InetAddress::ofLiteral).toList());
    Thread.ofVirtual().start(server::serve);
    return server;
  }

  String address() {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  List<String> queriedNames() {
    return List.copyOf(queriedNames);
  }

  private void serve() {
    var packet = new DatagramPacket(new byte[512], 512);
    try {
      while (true) {
        socket.receive(packet);
        byte[] answer = answer(Arrays.copyOf(packet.getData(), packet.getLength()));
        socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
      }
    } catch (IOException _) {
      // The socket was closed.
    }
  }

  private byte[] answer(byte[] query) throws IOException {
    int end = HEADER_BYTES;
    var name = new StringBuilder();
    while (query[end] != 0) {
      name.append(name.isEmpty() ? "" : ".")
          .append(new String(query, end + 1, query[end], StandardCharsets.US_ASCII));
      end += query[end] + 1;
    }
    queriedNames.add(name.toString());
    int type = ByteBuffer.wrap(query).getShort(end + 1);
    List<byte[]> matching =
        type == TYPE_SRV
            ? List.of(SRV_DATA)
            : addresses.stream()
                .map(InetAddress::getAddress)
                .filter(ip -> type == (ip.length == 4 ? TYPE_A : TYPE_AAAA))
                .toList();

    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    out.write(query, 0, 2);
    out.writeShort(0x8180 | (matching.isEmpty() ? NAME_ERROR : 0));
    out.writeShort(1);
    out.writeShort(matching.size());
    out.writeInt(0);
    out.write(query, HEADER_BYTES, end + 5 - HEADER_BYTES);
    for (byte[] content : matching) {
      out.writeShort(0xc000 | HEADER_BYTES); // pointer to the name in the question section
      out.writeShort(type);
      out.writeShort(1);
      out.writeInt(60);
      out.writeShort(content.length);
      out.write(content);
    }
    return bytes.toByteArray();
  }

  @Override
  public void close() {
    socket.close();
  }
}
