package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.elements;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.objectOrNull;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to [AdminCommand.DescribeVersion] if the node stores changes of the version.
/// Exactly one component is null.
public record VersionStateReply(@Nullable Complete complete, @Nullable Partial partial)
    implements AdminReply {
  public static VersionStateReply fromJson(@Nullable Object json) {
    return new VersionStateReply(
        objectOrNull(json, "current", Complete::fromJson),
        objectOrNull(json, "partial", Partial::fromJson));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.putIfPresent("current", complete);
    json.putIfPresent("partial", partial);
  }

  public record Complete(long version, long lastSeq) implements AdminReply {
    public static Complete fromJson(@Nullable Object json) {
      return new Complete(number(json, "db_version"), number(json, "last_seq"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("db_version", version);
      json.put("last_seq", lastSeq);
    }
  }

  /// A version that is still buffered.
  ///
  /// @param received the first and last sequence number of each range
  public record Partial(List<List<Long>> received, long lastSeq, long timestamp)
      implements AdminReply {
    public static Partial fromJson(@Nullable Object json) {
      return new Partial(
          list(json, "seqs", range -> elements(range, each -> ((Number) each).longValue())),
          number(json, "last_seq"),
          number(json, "ts"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("seqs", received);
      json.put("last_seq", lastSeq);
      json.put("ts", timestamp);
    }
  }
}
