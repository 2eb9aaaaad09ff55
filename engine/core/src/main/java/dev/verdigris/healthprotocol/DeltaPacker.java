package dev.verdigris.healthprotocol;

import dev.verdigris.healthprotocol.HealthPacket.Delta;
import dev.verdigris.healthprotocol.HealthPacket.Head;
import dev.verdigris.healthprotocol.HealthPacket.Numbered;
import java.util.ArrayList;
import java.util.List;

/// Divides the ends of logs among a limited number of datagrams.
final class DeltaPacker {
  /// The most datagrams that one announcement or one repair sends to a peer.
  static final int DATAGRAMS_MAX = 16;

  /// What remains of a safe datagram after the packet's own fields.
  static final int PAYLOAD_BYTES_MAX = 1_060;

  private static final int DELTA_HEADER_BYTES = 56;

  private final List<List<Delta>> datagrams = new ArrayList<>();
  private int freeBytes;

  /// Adds as much as fits of a log's entries above `after`.
  ///
  /// @return the sequence number up to which the log was added
  long add(HealthLog log, long after) {
    List<Numbered> entries = log.after(after);
    var head = new Head(log.source, log.run, log.highest);
    long through = after;
    int from = 0;
    do {
      int needed = DELTA_HEADER_BYTES + (entries.isEmpty() ? 0 : sizeOf(entries.get(from)));
      if (needed > freeBytes) {
        if (datagrams.size() == DATAGRAMS_MAX) {
          break;
        }
        datagrams.add(new ArrayList<>());
        freeBytes = PAYLOAD_BYTES_MAX;
      }
      freeBytes -= DELTA_HEADER_BYTES;
      int to = from;
      while (to < entries.size() && (to == from || sizeOf(entries.get(to)) <= freeBytes)) {
        freeBytes -= sizeOf(entries.get(to++));
      }
      long end = to == entries.size() ? log.sequence : entries.get(to - 1).sequence();
      datagrams.getLast().add(new Delta(head, through, end, entries.subList(from, to)));
      through = end;
      from = to;
    } while (from < entries.size());
    return through;
  }

  List<List<Delta>> datagrams() {
    return datagrams;
  }

  static int sizeOf(Delta delta) {
    int bytes = DELTA_HEADER_BYTES;
    for (Numbered each : delta.entries()) {
      bytes += sizeOf(each);
    }
    return bytes;
  }

  private static int sizeOf(Numbered numbered) {
    return numbered.entry().sizeBytes();
  }
}
