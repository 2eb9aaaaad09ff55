package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.EpochDigest;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncMessage.Reason;
import dev.verdigris.protocol.SyncState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes [SyncMessage]s as the frames of a bidirectional stream.
public final class SyncCodec {
  private static final int CAPACITY_BYTES = 1_024;

  private static final int WHOLE = 1;
  private static final int PART = 2;

  private static final int BUSY = 1;
  private static final int OTHER_CLUSTER = 2;
  private static final int LEAVING = 3;

  private SyncCodec() {}

  /// @throws IllegalArgumentException if the message exceeds a limit of [WireFormat]
  public static byte[] encode(SyncMessage message) {
    var out = new WireWriter(CAPACITY_BYTES, WireFormat.SYNC_BYTES_MAX);
    switch (message) {
      case SyncMessage.Start(
              var from,
              var cluster,
              var clock,
              var digest,
              var epochDigest,
              var recordsHash,
              var gcDigest) -> {
        out.u8(WireFormat.SYNC_START);
        SwimCodec.writeActor(out, from);
        out.varint(cluster.packed());
        out.fixed64(clock.ntp64());
        out.fixed64(digest);
        if (epochDigest != null) {
          out.fixed64(epochDigest.all());
          out.fixed64(epochDigest.settled());
          if (recordsHash != 0) {
            out.fixed64(recordsHash);
            if (gcDigest != null) {
              SyncNoticeCodec.write(out, gcDigest);
            }
          }
        }
      }
      case SyncMessage.Epochs(var epochs, var emptied) -> {
        out.u8(WireFormat.SYNC_EPOCHS);
        EpochCodec.writeWithActors(out, epochs);
        if (emptied != null) {
          DependenciesCodec.write(out, emptied);
        }
      }
      case SyncMessage.State(var clock, var state, var snapshotBytes) -> {
        out.u8(WireFormat.SYNC_STATE);
        out.fixed64(clock.ntp64());
        SyncStateCodec.write(out, state);
        if (snapshotBytes > 0) {
          out.counter(snapshotBytes, "snapshot size");
        }
      }
      case SyncMessage.Equal(var clock) -> {
        out.u8(WireFormat.SYNC_EQUAL);
        out.fixed64(clock.ntp64());
      }
      case SyncMessage.Rejected(var reason) -> {
        out.u8(WireFormat.SYNC_REJECTED);
        out.u8(
            switch (reason) {
              case BUSY -> BUSY;
              case OTHER_CLUSTER -> OTHER_CLUSTER;
              case LEAVING -> LEAVING;
            });
      }
      case SyncMessage.Request request -> {
        out.u8(WireFormat.SYNC_REQUEST);
        writeRequest(out, request);
      }
      case SyncMessage.Changes(var changeset) -> {
        out.u8(WireFormat.SYNC_CHANGES);
        writeChanges(out, changeset);
      }
      case SyncMessage.Provisional(var state) -> {
        out.u8(WireFormat.SYNC_PROVISIONAL);
        DependenciesCodec.writeState(out, state);
      }
      case SyncMessage.DependsOn(var dependencies) -> {
        out.u8(WireFormat.SYNC_DEPENDS_ON);
        DependenciesCodec.write(out, dependencies);
      }
      case SyncMessage.Backlog(var versions) -> {
        out.u8(WireFormat.SYNC_BACKLOG);
        DependenciesCodec.write(out, versions);
      }
      case SyncMessage.RequestDone() -> out.u8(WireFormat.SYNC_REQUEST_DONE);
      case SyncMessage.Stopping() -> out.u8(WireFormat.SYNC_STOPPING);
      case SyncMessage.CatchingUp catchingUp -> SyncNoticeCodec.write(out, catchingUp);
      case SyncMessage.Removals removals -> SyncNoticeCodec.write(out, removals);
      case SyncMessage.GroupDigests(var digests) -> GroupCodec.writeDigests(out, digests);
      case SyncMessage.SplitGroups(var groups) ->
          GroupCodec.writeGroups(out, WireFormat.SYNC_SPLIT_GROUPS, groups);
      case SyncMessage.ListGroups(var groups) ->
          GroupCodec.writeGroups(out, WireFormat.SYNC_LIST_GROUPS, groups);
      case SyncMessage.Retention retention -> SyncNoticeCodec.write(out, retention);
      case SyncMessage.Horizon horizon -> SyncNoticeCodec.write(out, horizon);
      case SyncMessage.WantSnapshot() -> out.u8(WireFormat.SYNC_WANT_SNAPSHOT);
      case SyncMessage.SnapshotPart(var bytes) -> {
        out.u8(WireFormat.SYNC_SNAPSHOT_PART);
        out.lengthAndBytes(bytes, WireFormat.SNAPSHOT_PART_BYTES_MAX, "snapshot part bytes");
      }
      case SyncMessage.SnapshotDone(var bytes) -> {
        out.u8(WireFormat.SYNC_SNAPSHOT_DONE);
        out.counter(bytes, "snapshot size");
      }
    }
    return out.toBytes();
  }

  /// @param frame one stream frame without the transport's prefix
  /// @throws MalformedMessageException if the frame is not valid in any version of the format
  public static Decoded<SyncMessage> decode(byte[] frame) throws MalformedMessageException {
    MessageCodec.checkFrameSize(frame, WireFormat.SYNC_BYTES_MAX);
    var in = new WireReader(frame);
    int kind = in.u8("kind");
    return switch (kind) {
      case WireFormat.SYNC_START -> known(readStart(in), in);
      case WireFormat.SYNC_EPOCHS -> {
        List<Epoch> epochs = EpochCodec.readWithActors(in);
        Dependencies emptied = in.remaining() > 0 ? DependenciesCodec.read(in) : null;
        yield known(new SyncMessage.Epochs(epochs, emptied), in);
      }
      case WireFormat.SYNC_STATE -> {
        Timestamp clock = readClock(in);
        SyncState state = SyncStateCodec.read(in);
        long snapshotBytes = in.remaining() > 0 ? in.counter("snapshot size") : 0;
        yield known(new SyncMessage.State(clock, state, snapshotBytes), in);
      }
      case WireFormat.SYNC_EQUAL -> known(new SyncMessage.Equal(readClock(in)), in);
      case WireFormat.SYNC_REJECTED -> known(new SyncMessage.Rejected(readReason(in)), in);
      case WireFormat.SYNC_REQUEST -> known(readRequest(in), in);
      case WireFormat.SYNC_CHANGES -> {
        Changeset changeset = readChanges(in);
        yield changeset == null
            ? new Decoded.Unknown<>(kind)
            : known(new SyncMessage.Changes(changeset), in);
      }
      case WireFormat.SYNC_PROVISIONAL ->
          known(new SyncMessage.Provisional(DependenciesCodec.readState(in)), in);
      case WireFormat.SYNC_DEPENDS_ON ->
          known(new SyncMessage.DependsOn(DependenciesCodec.read(in)), in);
      case WireFormat.SYNC_BACKLOG ->
          known(new SyncMessage.Backlog(DependenciesCodec.read(in)), in);
      case WireFormat.SYNC_REQUEST_DONE -> known(new SyncMessage.RequestDone(), in);
      case WireFormat.SYNC_STOPPING -> known(new SyncMessage.Stopping(), in);
      case WireFormat.SYNC_CATCHING_UP -> known(SyncNoticeCodec.readCatchingUp(in), in);
      case WireFormat.SYNC_REMOVALS -> known(SyncNoticeCodec.readRemovals(in), in);
      case WireFormat.SYNC_GROUP_DIGESTS -> known(GroupCodec.readDigests(in), in);
      case WireFormat.SYNC_SPLIT_GROUPS ->
          known(
              new SyncMessage.SplitGroups(GroupCodec.readGroups(in, WireFormat.SYNC_SPLIT_GROUPS)),
              in);
      case WireFormat.SYNC_LIST_GROUPS ->
          known(
              new SyncMessage.ListGroups(GroupCodec.readGroups(in, WireFormat.SYNC_LIST_GROUPS)),
              in);
      case WireFormat.SYNC_RETENTION -> known(SyncNoticeCodec.readRetention(in), in);
      case WireFormat.SYNC_HORIZON -> known(SyncNoticeCodec.readHorizon(in), in);
      case WireFormat.SYNC_WANT_SNAPSHOT -> known(new SyncMessage.WantSnapshot(), in);
      case WireFormat.SYNC_SNAPSHOT_PART ->
          known(
              new SyncMessage.SnapshotPart(
                  in.lengthAndBytes(WireFormat.SNAPSHOT_PART_BYTES_MAX, "snapshot part bytes")),
              in);
      case WireFormat.SYNC_SNAPSHOT_DONE ->
          known(new SyncMessage.SnapshotDone(in.counter("snapshot size")), in);
      default -> new Decoded.Unknown<>(kind);
    };
  }

  private static Decoded<SyncMessage> known(SyncMessage message, WireReader in) {
    return new Decoded.Known<>(message, in.skipped());
  }

  private static SyncMessage.Start readStart(WireReader in) throws MalformedMessageException {
    ActorId from = SwimCodec.readActor(in);
    ClusterId cluster = SwimCodec.readCluster(in);
    Timestamp clock = readClock(in);
    long digest = in.fixed64("digest");
    EpochDigest epochDigest =
        in.remaining() > 0
            ? new EpochDigest(in.fixed64("epoch digest"), in.fixed64("epoch digest"))
            : null;
    long recordsHash = in.remaining() >= Long.BYTES ? in.fixed64("records hash") : 0;
    return new SyncMessage.Start(
        from,
        cluster,
        clock,
        digest,
        epochDigest,
        recordsHash,
        recordsHash != 0 && in.remaining() > 0 ? SyncNoticeCodec.readGcDigest(in) : null);
  }

  private static Timestamp readClock(WireReader in) throws MalformedMessageException {
    return new Timestamp(in.fixed64("clock"));
  }

  /// Decodes an unknown reason as [Reason#BUSY], because in any case the client must try another
  /// peer.
  private static Reason readReason(WireReader in) throws MalformedMessageException {
    return switch (in.u8("reason")) {
      case BUSY -> Reason.BUSY;
      case OTHER_CLUSTER -> Reason.OTHER_CLUSTER;
      case LEAVING -> Reason.LEAVING;
      default -> {
        in.countSkipped();
        yield Reason.BUSY;
      }
    };
  }

  private static void writeRequest(WireWriter out, SyncMessage.Request request) {
    var actors = new ActorTable();
    var needs = new WireWriter(CAPACITY_BYTES, WireFormat.SYNC_BYTES_MAX);
    needs.count(request.needs().size(), WireFormat.NEEDS_PER_REQUEST_MAX, "needs");
    for (Need need : request.needs()) {
      needs.u8(
          switch (need) {
            case Need.Whole _ -> WHOLE;
            case Need.Part _ -> PART;
          });
      int section = needs.beginSection();
      needs.varint(actors.numberOf(need.actor()));
      switch (need) {
        case Need.Whole(_, var versions) -> ChangesetCodec.writeVersions(needs, versions);
        case Need.Part(_, var version, var seqs) -> {
          needs.counter(version.value(), "version");
          SyncStateCodec.writeRanges(needs, seqs);
        }
      }
      needs.endSection(section);
    }
    actors.write(out);
    out.append(needs);
  }

  private static SyncMessage.Request readRequest(WireReader in) throws MalformedMessageException {
    ActorId[] actors = ActorTable.read(in, WireFormat.NEEDS_PER_REQUEST_MAX);
    int count = in.count(WireFormat.NEEDS_PER_REQUEST_MAX, 2, "needs");
    var needs = new ArrayList<Need>(count);
    for (int i = 0; i < count; i++) {
      int kind = in.u8("need kind");
      int outer = in.enterSection("need");
      switch (kind) {
        case WHOLE -> {
          ActorId actor = ActorTable.readReference(in, actors);
          needs.add(new Need.Whole(actor, ChangesetCodec.readVersions(in)));
        }
        case PART -> {
          ActorId actor = ActorTable.readReference(in, actors);
          DbVersion version = ChangesetCodec.readVersion(in);
          needs.add(
              new Need.Part(actor, version, SyncStateCodec.readRanges(in, "sequence numbers")));
        }
        default -> in.countSkipped();
      }
      in.leaveSection(outer);
    }
    return new SyncMessage.Request(needs);
  }

  private static void writeChanges(WireWriter out, Changeset changeset) {
    var names = new NameTable();
    var section = new WireWriter(CAPACITY_BYTES, WireFormat.SYNC_BYTES_MAX);
    ChangesetCodec.writeSection(section, names, changeset);
    SwimCodec.writeActor(out, changeset.actor());
    names.write(out);
    out.append(section);
  }

  private static @Nullable Changeset readChanges(WireReader in) throws MalformedMessageException {
    ActorId actor = SwimCodec.readActor(in);
    return ChangesetCodec.readSection(in, NameTable.read(in), actor);
  }
}
