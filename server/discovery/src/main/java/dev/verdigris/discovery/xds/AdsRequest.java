package dev.verdigris.discovery.xds;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The fields of a `DiscoveryRequest` that the server uses.
///
/// @param nodeId empty unless this is the first request of a stream
/// @param error why the client rejected the last response; null if it did not
record AdsRequest(String typeUrl, Set<String> names, String nodeId, @Nullable String error) {
  private static final int NODE = 2;
  private static final int RESOURCE_NAMES = 3;
  private static final int TYPE_URL = 4;
  private static final int ERROR_DETAIL = 6;
  private static final int NODE_ID = 1;
  private static final int STATUS_MESSAGE = 2;

  /// @throws IOException if the message is malformed
  static AdsRequest parse(byte[] message) throws IOException {
    var in = CodedInputStream.newInstance(message);
    var names = new HashSet<String>();
    String typeUrl = "";
    String nodeId = "";
    String error = null;
    for (int field = nextField(in); field != 0; field = nextField(in)) {
      switch (field) {
        case NODE -> nodeId = text(in.readByteArray(), NODE_ID);
        case RESOURCE_NAMES -> names.add(in.readStringRequireUtf8());
        case TYPE_URL -> typeUrl = in.readStringRequireUtf8();
        case ERROR_DETAIL -> error = text(in.readByteArray(), STATUS_MESSAGE);
        default -> in.skipRawBytes(in.readRawVarint32());
      }
    }
    return new AdsRequest(typeUrl, names, nodeId, error);
  }

  /// Returns one string field of a nested message.
  private static String text(byte[] message, int wanted) throws IOException {
    var in = CodedInputStream.newInstance(message);
    for (int field = nextField(in); field != 0; field = nextField(in)) {
      if (field == wanted) {
        return in.readString();
      }
      in.skipRawBytes(in.readRawVarint32());
    }
    return "";
  }

  /// Skips to the next string or message field, and returns its number, or 0 at the end.
  private static int nextField(CodedInputStream in) throws IOException {
    int tag = in.readTag();
    while (tag != 0 && WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
      if (!in.skipField(tag)) {
        throw new InvalidProtocolBufferException("unexpected end of a group");
      }
      tag = in.readTag();
    }
    return WireFormat.getTagFieldNumber(tag);
  }
}
