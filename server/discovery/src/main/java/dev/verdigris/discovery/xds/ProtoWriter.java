package dev.verdigris.discovery.xds;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;

/// Builds a Protocol Buffers message by field numbers. Setting a field again repeats it.
final class ProtoWriter {
  private final UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();

  static ProtoWriter message() {
    return new ProtoWriter();
  }

  ProtoWriter put(int field, String text) {
    return put(field, ByteString.copyFromUtf8(text));
  }

  /// Sets an unsigned integer or an enum.
  ProtoWriter put(int field, long number) {
    fields.mergeField(field, Field.newBuilder().addVarint(number).build());
    return this;
  }

  ProtoWriter put(int field, ProtoWriter message) {
    return put(field, message.encode());
  }

  /// Sets bytes or an encoded message.
  ProtoWriter put(int field, ByteString bytes) {
    fields.mergeLengthDelimitedField(field, bytes);
    return this;
  }

  ByteString encode() {
    return fields.build().toByteString();
  }
}
