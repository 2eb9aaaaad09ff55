package dev.verdigris.net;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// Where the transport listens and how much it may use.
///
/// @param bindAddress UDP address that peers dial; port 0 takes a free one
/// @param clientBindAddress source of outgoing connections; with port 0 several sockets share them
/// @param maxMtuBytes largest UDP payload to send, 1,200 or more, without looking for a larger one;
///     0 discovers what each path carries
/// @param times timeouts
/// @param limits bounds
/// @param takesPacked whether peers may send frames that are packed; what that means is their and
///     the handler's affair, the transport only agrees on it with each peer
/// @param knownAs the address at which peers are told to dial us, if it may be another than
///     `bindAddress`; null if not
public record TransportConfig(
    InetSocketAddress bindAddress,
    InetSocketAddress clientBindAddress,
    int maxMtuBytes,
    TransportTimes times,
    TransportLimits limits,
    boolean takesPacked,
    @Nullable InetAddress knownAs) {
  /// The smallest UDP payload that every QUIC path carries (RFC 9000 section 14).
  public static final int MTU_BYTES_MIN = 1_200;

  /// Where path MTU discovery stops: Ethernet with large frames, less the IPv6 and UDP headers.
  static final int MTU_BYTES_DISCOVERED_MAX = 8_952;

  /// The largest UDP payload we read unless larger ones are sent as well.
  private static final int RECEIVED_BYTES_MAX = MTU_BYTES_DISCOVERED_MAX;

  /// QUIC short header (1 + connection id 20 + packet number 4), tag 16, DATAGRAM frame header 3,
  /// our own lane byte 1.
  static final int DATAGRAM_OVERHEAD_BYTES = 45;

  public TransportConfig {
    if (maxMtuBytes != 0 && (maxMtuBytes < MTU_BYTES_MIN || maxMtuBytes > 65_527)) {
      throw new IllegalArgumentException("max MTU of " + maxMtuBytes + " bytes");
    }
  }

  /// For peers that dial `bindAddress`.
  public TransportConfig(
      InetSocketAddress bindAddress,
      InetSocketAddress clientBindAddress,
      int maxMtuBytes,
      TransportTimes times,
      TransportLimits limits,
      boolean takesPacked) {
    this(bindAddress, clientBindAddress, maxMtuBytes, times, limits, takesPacked, null);
  }

  /// Listens on `bindAddress`, dials from any port of the same address, defaults for the rest.
  public static TransportConfig at(InetSocketAddress bindAddress) {
    return new TransportConfig(
        bindAddress,
        new InetSocketAddress(bindAddress.getAddress(), 0),
        0,
        TransportTimes.DEFAULT,
        TransportLimits.DEFAULT,
        false);
  }

  /// The largest datagram that fits every path the transport works on at all. SWIM packets stay
  /// within this.
  public int datagramBytesMax() {
    return Math.max(maxMtuBytes, MTU_BYTES_MIN) - DATAGRAM_OVERHEAD_BYTES;
  }

  /// The largest UDP payload we read. Peers are told, whatever they may send to others: of a
  /// larger one the socket would cut the end off, and it would be as if it had never come.
  int receivedBytesMax() {
    return Math.max(maxMtuBytes, RECEIVED_BYTES_MAX);
  }

  /// With what `other` says and can change while we run: the size of packets, and the timeouts.
  TransportConfig tunedAs(TransportConfig other) {
    return new TransportConfig(
        bindAddress,
        clientBindAddress,
        other.maxMtuBytes,
        other.times,
        limits,
        takesPacked,
        knownAs);
  }

  /// With other timeouts.
  public TransportConfig withTimes(TransportTimes newTimes) {
    return new TransportConfig(
        bindAddress, clientBindAddress, maxMtuBytes, newTimes, limits, takesPacked, knownAs);
  }

  /// With other bounds.
  public TransportConfig withLimits(TransportLimits newLimits) {
    return new TransportConfig(
        bindAddress, clientBindAddress, maxMtuBytes, times, newLimits, takesPacked, knownAs);
  }

  /// For a handler that reads packed frames.
  public TransportConfig withPacked() {
    return new TransportConfig(
        bindAddress, clientBindAddress, maxMtuBytes, times, limits, true, knownAs);
  }
}
