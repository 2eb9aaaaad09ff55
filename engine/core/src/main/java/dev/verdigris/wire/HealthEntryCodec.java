package dev.verdigris.wire;

import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthEntry.CheckResult;
import dev.verdigris.healthprotocol.HealthEntry.CheckStatus;
import dev.verdigris.healthprotocol.HealthEntry.DeregistrationRequest;
import dev.verdigris.healthprotocol.HealthEntry.Finding;
import dev.verdigris.healthprotocol.HealthEntry.Maintenance;
import dev.verdigris.healthprotocol.HealthEntry.Observation;
import dev.verdigris.healthprotocol.HealthEntry.Presence;
import dev.verdigris.healthprotocol.HealthEntry.Registration;
import dev.verdigris.healthprotocol.HealthEntry.Restart;
import dev.verdigris.healthprotocol.HealthEntry.Unchecked;
import dev.verdigris.healthprotocol.HealthEntry.Unknown;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.Timestamp;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Encodes and decodes a [HealthEntry]. In every kind but a presence, the first field is the subject
/// with its length. A node can therefore keep the latest entry on each subject of a kind that it does
/// not know.
final class HealthEntryCodec {
  private static final int PRESENCE = 1;
  private static final int CHECK_RESULT = 2;
  private static final int UNCHECKED = 3;
  // Kind 4 is retired.
  private static final int MAINTENANCE = 5;
  private static final int REGISTRATION = 6;
  private static final int RESTART = 7;
  private static final int DEREGISTRATION_REQUEST = 8;
  private static final int OBSERVATION = 9;
  private static final int BROKEN_LINK = 10;
  private static final int HOST_INFO = 11;

  private static final List<CheckStatus> STATUSES = List.of(CheckStatus.values());
  private static final List<Finding> FINDINGS = List.of(Finding.values());

  /// The subject of an entry about an instance of another node.
  private record ForeignInstance(ActorId owner, String id) {}

  private HealthEntryCodec() {}

  /// Writes the kind and the fields.
  static void write(WireWriter out, HealthEntry entry) {
    switch (entry) {
      case Presence(var generation, var hasLeft) -> {
        out.u8(PRESENCE);
        out.fixed64(generation.ntp64());
        out.u8(hasLeft ? 1 : 0);
      }
      case CheckResult(var id, var status, var changedAt, var output) -> {
        out.u8(CHECK_RESULT);
        writeText(out, id);
        out.u8(STATUSES.indexOf(status));
        out.signed(changedAt);
        writeText(out, output);
      }
      case Unchecked(var instance, var isUnchecked) -> {
        out.u8(UNCHECKED);
        writeText(out, instance);
        out.u8(isUnchecked ? 1 : 0);
      }
      case Maintenance(var instance, var isOn, var changedAt, var reason) -> {
        out.u8(MAINTENANCE);
        writeText(out, instance);
        out.u8(isOn ? 1 : 0);
        out.signed(changedAt);
        writeText(out, reason);
      }
      case Registration(var instance, var isRegistered, var endpointHash) -> {
        out.u8(REGISTRATION);
        writeText(out, instance);
        out.u8(isRegistered ? 1 : 0);
        out.fixed64(endpointHash);
      }
      case Restart(var instance, var keepMillis) -> {
        out.u8(RESTART);
        writeText(out, instance);
        out.signed(keepMillis);
      }
      case DeregistrationRequest(var owner, var instance, var seenHash, var requestedAt) -> {
        out.u8(DEREGISTRATION_REQUEST);
        writeForeignInstance(out, owner, instance);
        out.fixed64(seenHash);
        out.signed(requestedAt);
      }
      case Observation(var owner, var instance, var finding, var at) -> {
        out.u8(OBSERVATION);
        writeForeignInstance(out, owner, instance);
        out.u8(FINDINGS.indexOf(finding));
        out.signed(at);
      }
      case HealthEntry.BrokenLink _ -> {
        out.u8(BROKEN_LINK);
        writeText(out, "");
      }
      case HealthEntry.HostInfo(var bootId, var hasCatalog) -> {
        out.u8(HOST_INFO);
        writeText(out, "");
        writeText(out, bootId);
        out.u8(hasCatalog ? 1 : 0);
      }
      case Unknown(var kind, var subject, var fields) -> {
        out.u8(kind);
        out.lengthAndBytes(subject.getBytes(Unknown.CHARSET), Unknown.BYTES_MAX, "subject");
        out.raw(fields.getBytes(Unknown.CHARSET));
      }
    }
  }

  private static void writeForeignInstance(WireWriter out, ActorId owner, String instance) {
    int section = out.beginSection();
    SwimCodec.writeActor(out, owner);
    writeText(out, instance);
    out.endSection(section);
  }

  static void writeText(WireWriter out, String text) {
    out.lengthAndBytes(text.getBytes(StandardCharsets.UTF_8), HealthEntry.TEXT_BYTES_MAX, "text");
  }

  /// Reads the fields that follow the kind. `in` must end with the entry.
  static HealthEntry read(int kind, WireReader in) throws MalformedMessageException {
    return switch (kind) {
      case PRESENCE -> new Presence(new Timestamp(in.fixed64("generation")), readFlag(in));
      case CHECK_RESULT ->
          new CheckResult(
              readText(in), readConstant(in, STATUSES), in.signed("time"), readText(in));
      case UNCHECKED -> new Unchecked(readText(in), readFlag(in));
      case MAINTENANCE ->
          new Maintenance(readInstance(in), readFlag(in), in.signed("time"), readText(in));
      case REGISTRATION -> new Registration(readInstance(in), readFlag(in), in.fixed64("hash"));
      case RESTART -> new Restart(readInstance(in), in.signed("duration"));
      case DEREGISTRATION_REQUEST -> {
        ForeignInstance instance = readForeignInstance(in);
        yield new DeregistrationRequest(
            instance.owner(), instance.id(), in.fixed64("hash"), in.signed("time"));
      }
      case OBSERVATION -> {
        ForeignInstance instance = readForeignInstance(in);
        yield new Observation(
            instance.owner(), instance.id(), readConstant(in, FINDINGS), in.signed("time"));
      }
      case BROKEN_LINK -> {
        var _ = readText(in);
        yield new HealthEntry.BrokenLink();
      }
      case HOST_INFO -> {
        var _ = readText(in);
        yield new HealthEntry.HostInfo(readInstance(in), readFlag(in));
      }
      default -> readUnknown(kind, in);
    };
  }

  private static ForeignInstance readForeignInstance(WireReader in)
      throws MalformedMessageException {
    int outer = in.enterSection("subject");
    var instance = new ForeignInstance(SwimCodec.readActor(in), readInstance(in));
    in.leaveSection(outer);
    return instance;
  }

  static String readInstance(WireReader in) throws MalformedMessageException {
    String id = readText(in);
    if (!HealthEntry.canCarry(id)) {
      throw new MalformedMessageException("the instance ID is too long");
    }
    return id;
  }

  private static Unknown readUnknown(int kind, WireReader in) throws MalformedMessageException {
    if (in.remaining() > Unknown.BYTES_MAX) {
      throw new MalformedMessageException("size of the entry", in.remaining());
    }
    byte[] subject = in.lengthAndBytes(Unknown.BYTES_MAX, "subject");
    byte[] fields = in.raw(in.remaining(), "fields");
    return new Unknown(
        kind, new String(subject, Unknown.CHARSET), new String(fields, Unknown.CHARSET));
  }

  private static boolean readFlag(WireReader in) throws MalformedMessageException {
    return in.u8("flag") != 0;
  }

  private static <T> T readConstant(WireReader in, List<T> constants)
      throws MalformedMessageException {
    int number = in.u8("state");
    if (number >= constants.size()) {
      throw new MalformedMessageException("state", number);
    }
    return constants.get(number);
  }

  private static String readText(WireReader in) throws MalformedMessageException {
    return in.text(HealthEntry.TEXT_BYTES_MAX, "text");
  }
}
