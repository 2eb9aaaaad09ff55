package dev.verdigris.console;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The other members, and the peers that this node cannot reach.
record MembersView(List<Member> members, List<Unreachable> unreachable) implements AdminReply {
  /// @param host null while the host is alive
  /// @param behindVersions null until the member has reported its versions
  record Member(
      String actorId,
      String address,
      String state,
      @Nullable Host host,
      @Nullable Double rttMillis,
      long head,
      long missingVersions,
      @Nullable Long behindVersions,
      @Nullable Double reportAgeMillis)
      implements AdminReply {
    @Override
    public void writeTo(FieldWriter json) {
      json.put("actor_id", actorId);
      json.put("address", address);
      json.put("state", state);
      json.put("host", host);
      json.put("rtt_ms", rttMillis);
      json.put("head", head);
      json.put("missing_versions", missingVersions);
      json.put("behind_versions", behindVersions);
      json.put("report_age_ms", reportAgeMillis);
    }
  }

  /// @param sinceMillis a Unix time
  record Host(String state, long sinceMillis) implements AdminReply {
    @Override
    public void writeTo(FieldWriter json) {
      json.put("state", state);
      json.put("since", sinceMillis);
    }
  }

  /// @param millis for how long
  record Unreachable(String address, String reason, double millis) implements AdminReply {
    @Override
    public void writeTo(FieldWriter json) {
      json.put("address", address);
      json.put("reason", reason);
      json.put("ms", millis);
    }
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("members", members);
    json.put("unreachable", unreachable);
  }
}
