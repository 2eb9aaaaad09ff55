package dev.verdigris.discovery.dns;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DNSInput;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/// A DNS message as it was received. Its records are never decoded, so that unknown types, options and
/// flags pass through the forwarder. Immutable.
final class WireMessage {
  private static final int ID_BYTES = 2;
  private static final int TYPE_AND_CLASS_BYTES = 4;
  private static final int TTL_BYTES = 4;
  private static final int ANSWER_COUNT_OFFSET = 6;

  private final byte[] bytes;
  private final Header header;
  private final @Nullable Record question;
  private final int questionEnd;

  /// @throws IOException if the header or the question is malformed
  WireMessage(byte[] bytes) throws IOException {
    this.bytes = bytes;
    this.header = new Header(bytes);
    var in = new DNSInput(bytes);
    var _ = in.readByteArray(Header.LENGTH);
    this.question =
        header.getCount(Section.QUESTION) == 1
            ? Record.newRecord(new Name(in), in.readU16(), in.readU16())
            : null;
    this.questionEnd = in.current();
  }

  /// Wraps a message that is known to be well-formed.
  static WireMessage of(byte[] bytes) {
    try {
      return new WireMessage(bytes);
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }

  int id() {
    return header.getID();
  }

  /// Returns the four bits of the response code that are in the header.
  int rcode() {
    return header.getRcode();
  }

  boolean hasFlag(int flag) {
    return header.getFlag(flag);
  }

  int length() {
    return bytes.length;
  }

  @Nullable Record question() {
    return question;
  }

  /// Returns whether this response reports a failure that another server may not have.
  boolean isError() {
    return switch (rcode()) {
      case Rcode.FORMERR, Rcode.SERVFAIL, Rcode.NOTIMP, Rcode.REFUSED -> true;
      default -> false;
    };
  }

  /// Returns whether this is the response to `query`, which was sent with `sentId` (RFC 5452). Some
  /// servers omit the question from an error or a truncated response.
  boolean respondsTo(WireMessage query, int sentId) {
    if (id() != sentId || !hasFlag(Flags.QR)) {
      return false;
    }
    return question != null
        ? question.equals(query.question)
        : header.getCount(Section.ANSWER) == 0 && (isError() || hasFlag(Flags.TC));
  }

  boolean equalsIgnoringId(WireMessage other) {
    return Arrays.equals(bytes, ID_BYTES, length(), other.bytes, ID_BYTES, other.length());
  }

  /// Returns a copy of the bytes with another ID.
  byte[] toBytes(int id) {
    return ByteBuffer.wrap(bytes.clone()).putShort((short) id).array();
  }

  Message parse() throws IOException {
    return new Message(bytes);
  }

  /// Returns the header and the question, with the TC bit.
  WireMessage truncated() {
    Header flagged = header.clone();
    flagged.setFlag(Flags.TC);
    byte[] copy = Arrays.copyOf(bytes, questionEnd);
    System.arraycopy(flagged.toWire(), 0, copy, 0, Header.LENGTH);
    Arrays.fill(copy, ANSWER_COUNT_OFFSET, Header.LENGTH, (byte) 0);
    return of(copy);
  }

  /// Replaces the UDP payload size of a [Query] with EDNS, which is the class of its last record.
  WireMessage withPayloadSize(int size) {
    var in = new DNSInput(bytes);
    in.jump(questionEnd);
    try {
      for (int i = 0; i < header.getCount(Section.AUTHORITY); i++) {
        var _ = new Name(in);
        in.jump(in.current() + TYPE_AND_CLASS_BYTES + TTL_BYTES);
        var _ = in.readByteArray(in.readU16());
      }
      var _ = new Name(in);
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
    int classOffset = in.current() + Short.BYTES;
    return of(ByteBuffer.wrap(bytes.clone()).putShort(classOffset, (short) size).array());
  }
}
