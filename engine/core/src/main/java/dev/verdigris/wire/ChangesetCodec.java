package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.CausalContext;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes changesets within messages, and the standalone lists of changes in which the
/// store buffers partially received versions.
public final class ChangesetCodec {
  /// The first byte of a standalone list. These lists are persisted, so the decoder must support
  /// every format version ever written.
  private static final int STORED_VERSION = 1;

  private static final int CAPACITY_BYTES = 1_024;

  static final int FULL = 1;
  static final int CLEARED = 2;

  /// Marks the field that follows the context of a chunk with dependencies.
  private static final int DEPENDENCIES = 1;

  private ChangesetCodec() {}

  /// Encodes a standalone list of changes in a format that later releases can read from disk.
  ///
  /// @throws IllegalArgumentException if the changes exceed a limit of [WireFormat]
  public static byte[] encode(List<Change> changes) {
    return encode(changes, null);
  }

  /// Like [#encode(List)], and appends the context of the changes' version if it is known.
  public static byte[] encode(List<Change> changes, @Nullable CausalContext context) {
    var names = new NameTable();
    var rows = new WireWriter(CAPACITY_BYTES, WireFormat.PUSH_BYTES_MAX);
    RowCodec.write(rows, names, changes, 0);
    var out = new WireWriter(rows.bufferedBytes() + CAPACITY_BYTES, WireFormat.PUSH_BYTES_MAX);
    out.u8(STORED_VERSION);
    names.write(out);
    out.append(rows);
    ContextCodec.write(out, context);
    return out.toBytes();
  }

  /// @param stored the result of [#encode] in this or an earlier release
  /// @throws MalformedMessageException if the bytes are not a valid encoding
  public static List<Change> decode(byte[] stored) throws MalformedMessageException {
    return decodeWithContext(stored).changes();
  }

  /// A standalone list of changes, with the context of their version.
  public record Stored(List<Change> changes, @Nullable CausalContext context) {}

  /// Like [#decode].
  public static Stored decodeWithContext(byte[] stored) throws MalformedMessageException {
    MessageCodec.checkFrameSize(stored, WireFormat.PUSH_BYTES_MAX);
    var in = new WireReader(stored);
    int version = in.u8("stored version");
    if (version != STORED_VERSION) {
      throw new MalformedMessageException("stored version", version);
    }
    return new Stored(RowCodec.read(in, NameTable.read(in), 0), ContextCodec.read(in));
  }

  /// Returns an upper bound on the bytes that a change adds to a message, excluding table and
  /// column names, which are written once per message. Cells of the same row need less because they
  /// share the key. The bound assumes that changes are ordered by sequence number.
  ///
  /// @param change must contain no number above [WireFormat#COUNTER_MAX]
  public static int sizeOf(Change change) {
    return RowCodec.sizeOf(change);
  }

  /// Writes a chunk without its actor ID, which each message type encodes differently.
  static void writeFull(WireWriter out, NameTable names, Changeset.Full full) {
    long first = full.seqs().first().value();
    long last = full.seqs().last().value();
    out.counter(full.version().value(), "version");
    out.counter(first, "first sequence number");
    out.counter(last - first, "sequence numbers");
    out.counter(full.lastSeq().value(), "last sequence number");
    out.fixed64(full.timestamp().ntp64());
    for (Change change : full.changes()) {
      if (change.seq().value() < first || change.seq().value() > last) {
        throw new IllegalArgumentException(
            "sequence number " + change.seq() + " is outside the chunk's range " + full.seqs());
      }
    }
    RowCodec.write(out, names, full.changes(), first);
    ContextCodec.write(out, full.context());
    if (full.context() != null && !full.dependencies().isEmpty()) {
      out.u8(DEPENDENCIES);
      DependenciesCodec.write(out, full.dependencies());
    }
  }

  static Changeset.Full readFull(WireReader in, String[] names, ActorId actor)
      throws MalformedMessageException {
    DbVersion version = readVersion(in);
    long first = in.counter("first sequence number");
    long last = first + in.counter("sequence numbers");
    long lastSeq = in.counter("last sequence number");
    if (last > lastSeq) {
      throw new MalformedMessageException("end of the chunk's sequence range", last);
    }
    var timestamp = new Timestamp(in.fixed64("timestamp"));
    List<Change> changes = RowCodec.read(in, names, first);
    for (Change change : changes) {
      if (change.seq().value() < first || change.seq().value() > last) {
        throw new MalformedMessageException("sequence number for this chunk", change.seq().value());
      }
    }
    CausalContext context = ContextCodec.read(in);
    boolean hasDependencies =
        context != null && in.remaining() > 0 && in.u8("changeset field") == DEPENDENCIES;
    return new Changeset.Full(
        actor,
        version,
        changes,
        SeqRange.of(first, last),
        new Seq(lastSeq),
        timestamp,
        context,
        hasDependencies ? DependenciesCodec.read(in) : Dependencies.NONE);
  }

  /// @return null if the changeset kind is unknown, in which case the section is skipped
  static @Nullable Changeset readSection(WireReader in, String[] names, ActorId actor)
      throws MalformedMessageException {
    int kind = in.u8("changeset kind");
    int outer = in.enterSection("changeset");
    Changeset changeset =
        switch (kind) {
          case FULL -> readFull(in, names, actor);
          case CLEARED -> new Changeset.Cleared(actor, readVersions(in));
          default -> null;
        };
    in.leaveSection(outer);
    return changeset;
  }

  static void writeSection(WireWriter out, NameTable names, Changeset changeset) {
    switch (changeset) {
      case Changeset.Full full -> {
        out.u8(FULL);
        int section = out.beginSection();
        writeFull(out, names, full);
        out.endSection(section);
      }
      case Changeset.Cleared(_, var versions) -> {
        out.u8(CLEARED);
        int section = out.beginSection();
        writeVersions(out, versions);
        out.endSection(section);
      }
    }
  }

  static void writeVersions(WireWriter out, VersionRange versions) {
    out.counter(versions.first().value(), "version");
    out.counter(versions.last().value() - versions.first().value(), "versions");
  }

  static VersionRange readVersions(WireReader in) throws MalformedMessageException {
    DbVersion first = readVersion(in);
    long last = first.value() + in.counter("versions");
    if (last > WireFormat.COUNTER_MAX) {
      throw new MalformedMessageException("version", last);
    }
    return new VersionRange(first, new DbVersion(last));
  }

  static DbVersion readVersion(WireReader in) throws MalformedMessageException {
    long version = in.counter("version");
    if (version < 1) {
      throw new MalformedMessageException("version", version);
    }
    return new DbVersion(version);
  }
}
