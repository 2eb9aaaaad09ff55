package dev.verdigris.discovery.dns;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;

/// A UDP socket on which a test receives the queries for a recursor, and responds as it chooses.
final class ScriptedRecursor implements AutoCloseable {
  private final DatagramSocket socket;

  ScriptedRecursor(InetSocketAddress address) {
    try {
      socket = new DatagramSocket(address);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  InetSocketAddress address() {
    return (InetSocketAddress) socket.getLocalSocketAddress();
  }

  /// Returns the next query for `name`, and leaves others unanswered.
  Received receive(String name) throws IOException {
    return receive(name, 60_000);
  }

  void refuseWaitingProbe() throws IOException {
    try {
      receive("", 1).respond(Rcode.REFUSED);
    } catch (SocketTimeoutException _) {
      // No probe has arrived.
    }
  }

  private Received receive(String name, int timeoutMillis) throws IOException {
    socket.setSoTimeout(timeoutMillis);
    while (true) {
      var packet = new DatagramPacket(new byte[2_048], 2_048);
      socket.receive(packet);
      var query = new Message(Arrays.copyOf(packet.getData(), packet.getLength()));
      if (query.getQuestion().getName().toString().equals(name + ".")) {
        return new Received(query, packet.getSocketAddress(), socket);
      }
    }
  }

  @Override
  public void close() {
    socket.close();
  }

  record Received(Message query, SocketAddress sender, DatagramSocket socket) {
    /// Returns the query as a response, with its flags and EDNS options.
    Message response(int rcode) {
      Message response = query.clone();
      response.getHeader().setFlag(Flags.QR);
      response.getHeader().setRcode(rcode);
      return response;
    }

    void respond(int rcode) throws IOException {
      send(response(rcode).toWire());
    }

    void send(byte[] message) throws IOException {
      socket.send(new DatagramPacket(message, message.length, sender));
    }
  }
}
