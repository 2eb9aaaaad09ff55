package dev.verdigris.net;

import java.io.IOException;
import java.net.InetSocketAddress;

/// Receives the data that peers send.
///
/// `from` is the source address of the packets. It is the address that this node dialed for a
/// datagram that returns on an outbound connection. Otherwise it is the sender's client socket, to
/// which nothing may be sent.
public interface TransportHandler {
  /// Handles one datagram. Called on an event loop, so it must not block.
  ///
  /// @param connection a number that is unique among this transport's connections; datagrams with
  ///     the same number come from the same process
  /// @throws MalformedFrameException if the datagram is invalid; it is dropped, counted and logged
  void datagram(InetSocketAddress from, long connection, byte[] payload)
      throws MalformedFrameException;

  /// Handles one frame of a unidirectional stream. The frames of a stream arrive in order. Called
  /// on an event loop, so it must not block.
  ///
  /// @throws MalformedFrameException if the frame is invalid; the rest of the stream is rejected
  void uniFrame(InetSocketAddress from, byte[] frame) throws MalformedFrameException;

  /// Returns false to skip a frame of a unidirectional stream without buffering it. Called on an
  /// event loop, so it must not block.
  default boolean acceptsUniFrame(int bytes) {
    return true;
  }

  /// Handles a bidirectional stream that a peer opened. Called on a new virtual thread, which may
  /// block and is interrupted at shutdown. When the method returns or throws, the stream is closed,
  /// and reset if it was not finished.
  ///
  /// @throws MalformedFrameException if the peer sent invalid data; the stream is reset
  void biStream(InetSocketAddress from, BiStream stream)
      throws MalformedFrameException, IOException, InterruptedException;

  /// Reports that an outbound connection is established. Called on an event loop, so it must not
  /// block.
  void reachable(InetSocketAddress address);

  /// Reports that a dial failed or an established connection stopped responding. Called once per
  /// failure, not per lost message. Called on an event loop, so it must not block.
  void unreachable(InetSocketAddress address, Unreachable cause);
}
