package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Agent;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A UDP socket for A queries to a server on loopback. It reads only the fields that the benchmark
/// verifies, because a complete decoder would cost more than the server's answer (RFC 1035, 4.1).
public final class DnsConnection implements AutoCloseable {
  private static final int HEADER_BYTES = 12;
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final short TYPE_A = 1;
  private static final short TYPE_OPT = 41;
  private static final int OPT_BYTES = 11;
  private static final short CLASS_IN = 1;
  private static final int PAYLOAD_BYTES = 8_192;

  private final DatagramSocket socket = new DatagramSocket(0, Agent.LOOPBACK);
  private final ByteBuffer response = ByteBuffer.allocate(PAYLOAD_BYTES);
  private final DatagramPacket packet = new DatagramPacket(response.array(), PAYLOAD_BYTES);

  public DnsConnection(int port) throws IOException {
    socket.connect(Agent.LOOPBACK, port);
    socket.setSoTimeout(TIMEOUT_MILLIS);
  }

  /// @param id the message ID, from 0 to 65,535
  public static byte[] query(int id, String service) {
    String name = service + ".service.consul";
    ByteBuffer query = ByteBuffer.allocate(HEADER_BYTES + name.length() + 6);
    query.putShort(0, (short) id).putShort(4, (short) 1).position(HEADER_BYTES);
    for (String label : name.split("\\.", -1)) {
      query.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
    }
    return query.put((byte) 0).putShort(TYPE_A).putShort(CLASS_IN).array();
  }

  /// Like [#query], but accepts a response of more than 512 bytes (RFC 6891, 6.1).
  public static byte[] ednsQuery(int id, String service) {
    byte[] plain = query(id, service);
    ByteBuffer query = ByteBuffer.allocate(plain.length + OPT_BYTES).put(plain);
    query.putShort(10, (short) 1); // the number of additional records
    return query.put((byte) 0).putShort(TYPE_OPT).putShort((short) PAYLOAD_BYTES).array();
  }

  public void send(byte[] query) throws IOException {
    socket.send(new DatagramPacket(query, query.length));
  }

  /// Waits for a response and returns its message ID.
  public int receive() throws IOException {
    socket.receive(packet);
    response.clear().limit(packet.getLength());
    return Short.toUnsignedInt(response.getShort(0));
  }

  /// Returns the sorted addresses of the last response, which has none if it reports an error.
  public int[] addresses() {
    var addresses = new int[response.getShort(6)];
    response.position(HEADER_BYTES);
    if (addresses.length > 0) {
      skipName(4); // type and class
    }
    for (int i = 0; i < addresses.length; i++) {
      skipName(10); // type, class, TTL and length
      addresses[i] = response.getInt();
    }
    Arrays.sort(addresses);
    return addresses;
  }

  private void skipName(int followingBytes) {
    int length = response.get();
    while (length > 0) {
      length = response.position(response.position() + length).get();
    }
    // A negative length is the first byte of a compression pointer.
    response.position(response.position() + (length < 0 ? 1 : 0) + followingBytes);
  }

  @Override
  public void close() {
    socket.close();
  }
}
