package dev.verdigris.discovery.dns;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/// A well-formed DNS query.
///
/// @param edns its OPT record; null if the client does not use EDNS
record Query(Record question, @Nullable OPTRecord edns) {
  /// Parses a message that has one question and, besides that, at most an OPT record.
  ///
  /// @return null if the message is malformed or has other records
  static @Nullable Query parse(Header header, byte[] message) {
    // Checking the counts first keeps other records away from the parser.
    int additionalCount = header.getCount(Section.ADDITIONAL);
    if (header.getCount(Section.QUESTION) != 1
        || header.getCount(Section.ANSWER) != 0
        || header.getCount(Section.AUTHORITY) > 1 // IXFR has one
        || additionalCount > 1) {
      return null;
    }
    Message parsed;
    try {
      parsed = new Message(message);
    } catch (IOException | RuntimeException _) {
      // The constructors of some record types report invalid data with unchecked exceptions.
      return null;
    }
    // The parser accepts an incomplete message that has the TC bit.
    Record question = parsed.getQuestion();
    List<Record> additional = parsed.getSection(Section.ADDITIONAL);
    if (question == null || additional.size() != additionalCount) {
      return null;
    }
    if (additional.isEmpty()) {
      return new Query(question, null);
    }
    return additional.getFirst() instanceof OPTRecord edns && edns.getName().equals(Name.root)
        ? new Query(question, edns)
        : null;
  }
}
