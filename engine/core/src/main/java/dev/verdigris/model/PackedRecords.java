package dev.verdigris.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A short, immutable list of [ActorRecord]s in actor order, without an object per record.
///
/// Each record has two longs in `ids`, and these bytes: their number as a varint, the head as a
/// varint, and for each epoch its ID in 8 bytes and its first version and length as varints. An
/// actor's only epoch has just the ID if it covers all versions, as for a host that never restarted.
final class PackedRecords {
  static final PackedRecords EMPTY = new PackedRecords(new long[0], new byte[0], null);

  private static final int VARINT_BYTES_MAX = 10;

  private final long[] ids;
  private final byte[] bytes;

  /// By index, the versions that have gaps or partial versions; null if none has.
  private final @Nullable ActorVersions @Nullable [] incomplete;

  private PackedRecords(long[] ids, byte[] bytes, @Nullable ActorVersions @Nullable [] incomplete) {
    this.ids = ids;
    this.bytes = bytes;
    this.incomplete = incomplete;
  }

  int size() {
    return ids.length / 2;
  }

  /// Searches with the result convention of [Arrays#binarySearch(long[], long)].
  int indexOf(ActorId actor) {
    int low = 0;
    int high = size() - 1;
    while (low <= high) {
      int middle = low + high >>> 1;
      int order = Long.compareUnsigned(ids[2 * middle], actor.high());
      order = order != 0 ? order : Long.compareUnsigned(ids[2 * middle + 1], actor.low());
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  ActorRecord get(int index) {
    return read(index, new Reader(offsetOf(index)));
  }

  /// Like [#get], without decoding the epochs.
  ActorVersions versions(int index) {
    var in = new Reader(offsetOf(index));
    var _ = in.varint();
    return readVersions(index, in);
  }

  List<ActorRecord> toList() {
    var records = new ArrayList<ActorRecord>(size());
    var in = new Reader(0);
    for (int index = 0; index < size(); index++) {
      records.add(read(index, in));
    }
    return records;
  }

  private int offsetOf(int index) {
    var in = new Reader(0);
    for (int skipped = 0; skipped < index; skipped++) {
      int length = (int) in.varint();
      in.at += length;
    }
    return in.at;
  }

  private ActorRecord read(int index, Reader in) {
    var actor = new ActorId(ids[2 * index], ids[2 * index + 1]);
    int end = (int) in.varint() + in.at;
    ActorVersions versions = readVersions(index, in);
    var epochs = new ArrayList<Epoch>();
    while (in.at < end) {
      long id = in.fixed();
      boolean coversAll = in.at == end;
      long first = coversAll ? 1 : in.varint();
      epochs.add(
          new Epoch(actor, id, first, coversAll ? versions.head().value() : first + in.varint()));
    }
    return new ActorRecord(actor, versions, epochs);
  }

  private ActorVersions readVersions(int index, Reader in) {
    var head = new DbVersion(in.varint());
    ActorVersions versions = incomplete == null ? null : incomplete[index];
    return versions != null
        ? versions
        : new ActorVersions(head, RangeSet.EMPTY, Collections.emptyNavigableMap());
  }

  /// Returns a copy in which `record` is added, or replaces that of its actor.
  PackedRecords with(ActorRecord record) {
    int found = indexOf(record.actor());
    int index = found >= 0 ? found : -found - 1;
    int next = found >= 0 ? index + 1 : index;
    int following = size() - next;

    long[] newIds = ids;
    if (found < 0) {
      newIds = Arrays.copyOf(ids, ids.length + 2);
      System.arraycopy(ids, 2 * next, newIds, 2 * index + 2, 2 * following);
      newIds[2 * index] = record.actor().high();
      newIds[2 * index + 1] = record.actor().low();
    }

    byte[] body = new byte[(1 + 3 * record.epochs().size()) * VARINT_BYTES_MAX];
    int length = encode(record, body);
    byte[] header = new byte[VARINT_BYTES_MAX];
    int headerLength = putVarint(header, 0, length);
    int from = offsetOf(index);
    int to = offsetOf(next);
    byte[] newBytes = Arrays.copyOf(bytes, bytes.length - (to - from) + headerLength + length);
    System.arraycopy(header, 0, newBytes, from, headerLength);
    System.arraycopy(body, 0, newBytes, from + headerLength, length);
    System.arraycopy(bytes, to, newBytes, from + headerLength + length, bytes.length - to);

    if (incomplete == null && record.versions().isComplete()) {
      return new PackedRecords(newIds, newBytes, null);
    }
    @Nullable ActorVersions[] others = new ActorVersions[newIds.length / 2];
    if (incomplete != null) {
      System.arraycopy(incomplete, 0, others, 0, index);
      System.arraycopy(incomplete, next, others, index + 1, following);
    }
    others[index] = record.versions().isComplete() ? null : record.versions();
    return new PackedRecords(
        newIds, newBytes, Arrays.stream(others).allMatch(Objects::isNull) ? null : others);
  }

  private static int encode(ActorRecord record, byte[] out) {
    long head = record.versions().head().value();
    int at = putVarint(out, 0, head);
    for (Epoch epoch : record.epochs()) {
      for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
        out[at++] = (byte) (epoch.id() >>> shift);
      }
      if (record.epochs().size() > 1 || epoch.first() != 1 || epoch.last() != head) {
        at = putVarint(out, putVarint(out, at, epoch.first()), epoch.last() - epoch.first());
      }
    }
    return at;
  }

  private static int putVarint(byte[] out, int start, long value) {
    int at = start;
    long rest = value;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      out[at++] = (byte) (rest | 0x80);
    }
    out[at] = (byte) rest;
    return at + 1;
  }

  private final class Reader {
    int at;

    Reader(int at) {
      this.at = at;
    }

    long varint() {
      long value = 0;
      for (int shift = 0; ; shift += 7) {
        byte next = bytes[at++];
        value |= (next & 0x7fL) << shift;
        if (next >= 0) {
          return value;
        }
      }
    }

    long fixed() {
      long value = 0;
      for (int i = 0; i < Long.BYTES; i++) {
        value = value << Byte.SIZE | bytes[at++] & 0xff;
      }
      return value;
    }
  }
}
