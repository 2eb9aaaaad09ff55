package dev.verdigris.discovery.dns;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Sends one query to one server, with a random ID and on a socket of its own, so from a random port.
public final class DnsClient {
  /// More than any `dns_udp_max_bytes`, so that a datagram that was cut off is never relayed.
  private static final int RECEIVE_BUFFER_BYTES = DnsSection.UDP_BYTES_LIMIT + 1;

  private static final SecureRandom RANDOM = new SecureRandom();

  private DnsClient() {}

  /// Sends a query in wire format over UDP, and returns the response. It neither retries nor falls back to TCP.
  public static byte[] exchangeOverUdp(InetSocketAddress server, byte[] query, Duration timeout)
      throws IOException {
    return exchange(server, query, Transport.UDP, timeout);
  }

  /// Does the same over TCP.
  public static byte[] exchangeOverTcp(InetSocketAddress server, byte[] query, Duration timeout)
      throws IOException {
    return exchange(server, query, Transport.TCP, timeout);
  }

  private static byte[] exchange(
      InetSocketAddress server, byte[] query, Transport transport, Duration timeout)
      throws IOException {
    var request = new WireMessage(query);
    return exchange(server, request, transport, timeout).toBytes(request.id());
  }

  /// Blocks until the response arrives. On a virtual thread, an interrupt closes the socket.
  ///
  /// @param timeout applies to each operation on the socket
  /// @throws IOException with a reason for the operator
  static WireMessage exchange(
      InetSocketAddress server, WireMessage query, Transport transport, Duration timeout)
      throws IOException {
    int id = RANDOM.nextInt(1 << Short.SIZE);
    int timeoutMillis = Math.toIntExact(timeout.toMillis());
    try {
      return switch (transport) {
        case UDP -> overUdp(server, query, id, timeoutMillis);
        case TCP -> overTcp(server, query, id, timeoutMillis);
      };
    } catch (SocketTimeoutException silence) {
      throw new IOException("timed out", silence);
    } catch (PortUnreachableException closed) {
      throw new IOException("its UDP port is closed", closed);
    }
  }

  private static WireMessage overUdp(
      InetSocketAddress server, WireMessage query, int id, int timeoutMillis) throws IOException {
    try (var socket = new DatagramSocket()) {
      socket.connect(server);
      socket.setSoTimeout(timeoutMillis);
      socket.send(new DatagramPacket(query.toBytes(id), query.length()));
      var buffer = new byte[RECEIVE_BUFFER_BYTES];
      while (true) {
        var packet = new DatagramPacket(buffer, buffer.length);
        socket.receive(packet);
        WireMessage response = match(Arrays.copyOf(buffer, packet.getLength()), query, id);
        if (response != null) {
          return response;
        }
      }
    }
  }

  private static WireMessage overTcp(
      InetSocketAddress server, WireMessage query, int id, int timeoutMillis) throws IOException {
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(server, timeoutMillis);
      socket.setSoTimeout(timeoutMillis);
      ByteBuffer frame = ByteBuffer.allocate(Short.BYTES + query.length());
      frame.putShort((short) query.length()).put(query.toBytes(id));
      socket.getOutputStream().write(frame.array());
      var in = new DataInputStream(socket.getInputStream());
      var received = new byte[in.readUnsignedShort()];
      in.readFully(received);
      WireMessage response = match(received, query, id);
      if (response == null) {
        throw new IOException("its response does not match the query");
      }
      return response;
    }
  }

  /// Returns null unless `received` is the response to `query`.
  private static @Nullable WireMessage match(byte[] received, WireMessage query, int id) {
    try {
      var message = new WireMessage(received);
      return message.respondsTo(query, id) ? message : null;
    } catch (IOException _) {
      return null;
    }
  }
}
