package dev.verdigris.cli.nodes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.util.Arrays;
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

/// Looks up a service in DNS at one local node. Not thread-safe.
public final class ServiceResolver implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 1_000;
  private static final int PAYLOAD_BYTES = 512;

  private final DatagramSocket socket;
  private final Name name;

  public ServiceResolver(InetSocketAddress server, String service) throws IOException {
    name = Name.fromString(service + ".service.consul.");
    socket = new DatagramSocket(0, server.getAddress());
    socket.connect(server);
    socket.setSoTimeout(TIMEOUT_MILLIS);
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
    byte[] bytes = query.toWire();
    try {
      socket.send(new DatagramPacket(bytes, bytes.length));
      Message response = receive();
      while (response.getHeader().getID() != query.getHeader().getID()) {
        response = receive(); // The previous one answered a query that had timed out.
      }
      return response.getSection(Section.ANSWER);
    } catch (PortUnreachableException | SocketTimeoutException _) {
      return List.of();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private Message receive() throws IOException {
    var packet = new DatagramPacket(new byte[PAYLOAD_BYTES], PAYLOAD_BYTES);
    socket.receive(packet);
    return new Message(Arrays.copyOf(packet.getData(), packet.getLength()));
  }

  @Override
  public void close() {
    socket.close();
  }
}
