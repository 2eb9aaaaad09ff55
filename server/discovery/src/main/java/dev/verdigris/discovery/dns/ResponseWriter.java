package dev.verdigris.discovery.dns;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.DNSOutput;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Assembles one response from encoded records, within a size limit.
///
/// dnsjava's `Message` would drop a whole record set that does not fit. This class keeps the
/// records that fit, for clients that cannot retry over TCP.
final class ResponseWriter {
  private static final int POINTER = 0xC000;
  private static final int POINTER_OFFSET_MAX = 0x3FFF;

  /// The bytes of a record between its owner name and its data.
  private static final int FIXED_BYTES = 10;

  private static final int COUNTS_OFFSET = 4;
  private static final byte[] NO_EDNS = {};

  /// The address of a name that an answer contains at `offset`.
  private record Glue(Name name, int offset, Rdata address, int ttlSeconds) {}

  private final DNSOutput out = new DNSOutput(256);
  private final Header header;
  private final @Nullable Name questionName;
  private final byte[] edns;
  private final int recordsEnd;
  private final int[] counts = new int[Section.ADDITIONAL + 1];
  private final List<Glue> glue = new ArrayList<>();
  private boolean hasAddress;

  /// @param question null if the request was not understood
  /// @param edns the OPT record to end the response with, or null
  ResponseWriter(
      Header request, @Nullable Record question, @Nullable OPTRecord edns, int bytesMax) {
    this.header = new Header(request.getID());
    this.questionName = question == null ? null : question.getName();
    this.edns = edns == null ? NO_EDNS : edns.toWire(Section.ADDITIONAL);
    this.recordsEnd = bytesMax - this.edns.length;
    header.setOpcode(request.getOpcode());
    header.setFlag(Flags.QR);
    if (request.getFlag(Flags.RD)) {
      header.setFlag(Flags.RD);
    }
    if (request.getFlag(Flags.CD)) {
      header.setFlag(Flags.CD);
    }
    out.writeByteArray(new byte[Header.LENGTH]);
    if (question != null) {
      question.getName().toWire(out, null);
      out.writeU16(question.getType());
      out.writeU16(question.getDClass());
      counts[Section.QUESTION] = 1;
    }
  }

  /// Adds a record to the answer or authority section. Answers must be added first.
  ///
  /// @return false if the record does not fit, which marks the response as truncated
  boolean add(int section, Name owner, int ttlSeconds, Rdata data) {
    if (!write(section, owner, owner.equals(questionName) ? Header.LENGTH : -1, ttlSeconds, data)) {
      header.setFlag(Flags.TC);
      return false;
    }
    hasAddress |= data.type() == Type.A || data.type() == Type.AAAA;
    Name target = data.target();
    Rdata address = data.glue();
    if (target != null && address != null) {
      glue.add(new Glue(target, out.current() - target.length(), address, ttlSeconds));
    }
    return true;
  }

  /// @param ownerOffset where the message already contains the owner name, or -1
  private boolean write(int section, Name owner, int ownerOffset, int ttlSeconds, Rdata data) {
    boolean isCompressed = ownerOffset >= 0 && ownerOffset <= POINTER_OFFSET_MAX;
    int ownerBytes = isCompressed ? Short.BYTES : owner.length();
    if (out.current() + ownerBytes + FIXED_BYTES + data.bytes().length > recordsEnd) {
      return false;
    }
    if (isCompressed) {
      out.writeU16(POINTER | ownerOffset);
    } else {
      owner.toWire(out, null);
    }
    out.writeU16(data.type());
    out.writeU16(DClass.IN);
    out.writeU32(ttlSeconds);
    out.writeU16(data.bytes().length);
    out.writeByteArray(data.bytes());
    counts[section]++;
    return true;
  }

  /// Adds the address of a name that an answer points to.
  void addGlue(Name name, int ttlSeconds, Rdata address) {
    glue.add(new Glue(name, -1, address, ttlSeconds));
  }

  /// Presents the records that fit as the whole answer.
  void clearTruncated() {
    header.unsetFlag(Flags.TC);
  }

  void setAuthoritative() {
    header.setFlag(Flags.AA);
  }

  void setRecursionAvailable() {
    header.setFlag(Flags.RA);
  }

  boolean hasAddress() {
    return hasAddress;
  }

  boolean isTruncated() {
    return header.getFlag(Flags.TC);
  }

  /// Adds the additional section and returns the message. Addresses that do not fit are omitted
  /// without the TC bit (RFC 2181 section 9).
  byte[] finish(int rcode) {
    var named = new HashSet<Name>();
    for (Glue each : glue) {
      if (named.add(each.name())
          && !write(
              Section.ADDITIONAL, each.name(), each.offset(), each.ttlSeconds(), each.address())) {
        break;
      }
    }
    if (edns.length > 0) {
      out.writeByteArray(edns);
      counts[Section.ADDITIONAL]++;
    }
    for (int section = 0; section < counts.length; section++) {
      out.writeU16At(counts[section], COUNTS_OFFSET + section * Short.BYTES);
    }
    header.setRcode(rcode & 0xF); // The OPT record has the upper bits.
    byte[] message = out.toByteArray();
    System.arraycopy(header.toWire(), 0, message, 0, COUNTS_OFFSET);
    return message;
  }
}
