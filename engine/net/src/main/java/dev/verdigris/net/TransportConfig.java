package dev.verdigris.net;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// The addresses, timeouts and limits of the transport.
///
/// @param bindAddress the UDP address to listen on; port 0 chooses a free port
/// @param clientBindAddress the source address of outbound connections; with port 0 they are spread
///     over several sockets
/// @param maxMtuBytes the largest UDP payload to send, at least 1,200, without path MTU discovery;
///     0 enables discovery
/// @param acceptsCompression whether peers may send compressed frames; the transport only
///     negotiates this, and the handler decompresses
/// @param advertisedAddress the address advertised to peers if it may differ from `bindAddress`;
///     otherwise null
public record TransportConfig(
    InetSocketAddress bindAddress,
    InetSocketAddress clientBindAddress,
    int maxMtuBytes,
    TransportTimes times,
    TransportLimits limits,
    boolean acceptsCompression,
    @Nullable InetAddress advertisedAddress) {
  /// The smallest UDP payload that every QUIC path carries (RFC 9000 section 14).
  public static final int MTU_BYTES_MIN = 1_200;

  private static final int JUMBO_FRAME_BYTES = 9_000;
  private static final int IPV6_AND_UDP_HEADER_BYTES = 48;

  /// The upper limit of path MTU discovery.
  private static final int MTU_BYTES_DISCOVERED_MAX = JUMBO_FRAME_BYTES - IPV6_AND_UDP_HEADER_BYTES;

  /// The largest UDP payload that is received, unless `maxMtuBytes` is larger.
  private static final int RECEIVED_BYTES_MAX = MTU_BYTES_DISCOVERED_MAX;

  /// The QUIC short header (1 + connection ID 20 + packet number 4), the tag (16), the DATAGRAM
  /// frame header (3) and this transport's type byte (1).
  static final int DATAGRAM_OVERHEAD_BYTES = 45;

  public TransportConfig {
    if (maxMtuBytes != 0 && (maxMtuBytes < MTU_BYTES_MIN || maxMtuBytes > 65_527)) {
      throw new IllegalArgumentException(
          "the maximum MTU must be 0 or between 1200 and 65527 bytes, not " + maxMtuBytes);
    }
  }

  /// Creates a configuration that advertises `bindAddress`.
  public TransportConfig(
      InetSocketAddress bindAddress,
      InetSocketAddress clientBindAddress,
      int maxMtuBytes,
      TransportTimes times,
      TransportLimits limits,
      boolean acceptsCompression) {
    this(bindAddress, clientBindAddress, maxMtuBytes, times, limits, acceptsCompression, null);
  }

  /// Returns a configuration that listens on `bindAddress`, dials from any port of the same
  /// address, and otherwise uses the defaults.
  public static TransportConfig at(InetSocketAddress bindAddress) {
    return new TransportConfig(
        bindAddress,
        new InetSocketAddress(bindAddress.getAddress(), 0),
        0,
        TransportTimes.DEFAULT,
        TransportLimits.DEFAULT,
        false);
  }

  /// Returns the largest datagram that fits every usable path. SWIM packets stay within this size.
  public int datagramBytesMax() {
    return Math.max(maxMtuBytes, MTU_BYTES_MIN) - DATAGRAM_OVERHEAD_BYTES;
  }

  /// Returns the largest UDP payload that is sent. Path MTU discovery tries this size first, and
  /// needs about 50 round trips if that fails, so it does not exceed what the local link carries.
  int sentBytesMax() {
    if (maxMtuBytes != 0) {
      return maxMtuBytes;
    }
    InetAddress local = advertisedAddress == null ? bindAddress.getAddress() : advertisedAddress;
    return payloadBytesOf(HostAddresses.linkMtu(local).orElse(JUMBO_FRAME_BYTES));
  }

  static int payloadBytesOf(int linkMtu) {
    return Math.clamp(linkMtu - IPV6_AND_UDP_HEADER_BYTES, MTU_BYTES_MIN, MTU_BYTES_DISCOVERED_MAX);
  }

  /// Returns the largest UDP payload that is received. It is advertised to peers, because the
  /// socket would truncate a larger packet, which would then be lost.
  int receivedBytesMax() {
    return Math.max(maxMtuBytes, RECEIVED_BYTES_MAX);
  }

  /// Returns a copy with the settings of `other` that can change at run time: the packet size and
  /// the timeouts.
  TransportConfig withReloadableSettingsOf(TransportConfig other) {
    return new TransportConfig(
        bindAddress,
        clientBindAddress,
        other.maxMtuBytes,
        other.times,
        limits,
        acceptsCompression,
        advertisedAddress);
  }

  public TransportConfig withTimes(TransportTimes newTimes) {
    return new TransportConfig(
        bindAddress,
        clientBindAddress,
        maxMtuBytes,
        newTimes,
        limits,
        acceptsCompression,
        advertisedAddress);
  }

  public TransportConfig withLimits(TransportLimits newLimits) {
    return new TransportConfig(
        bindAddress,
        clientBindAddress,
        maxMtuBytes,
        times,
        newLimits,
        acceptsCompression,
        advertisedAddress);
  }

  /// Returns a copy for a handler that accepts compressed frames.
  public TransportConfig withCompression() {
    return new TransportConfig(
        bindAddress, clientBindAddress, maxMtuBytes, times, limits, true, advertisedAddress);
  }
}
