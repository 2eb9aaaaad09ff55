package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.number;

import org.jspecify.annotations.Nullable;

/// The sections of a [StatsReply] on the exchange of changes with peers.
public final class ReplicationCounters {
  private ReplicationCounters() {}

  public record Broadcast(
      long originated,
      long relayed,
      long duplicates,
      long rumorsSent,
      long bytesSent,
      long messagesSent,
      long dropped,
      @Nullable Long leftToSync,
      long pending,
      long requested,
      long served,
      long rejected,
      long missing,
      long missingRejected,
      long cached,
      long cachedBytes,
      long commitsSkipped)
      implements AdminReply {
    public static Broadcast fromJson(@Nullable Object json) {
      return new Broadcast(
          number(json, "originated"),
          number(json, "relayed"),
          number(json, "duplicates"),
          number(json, "rumors_sent"),
          number(json, "bytes_sent"),
          number(json, "messages_sent"),
          number(json, "dropped"),
          JsonFields.numberOrNull(json, "left_to_sync"),
          number(json, "pending"),
          number(json, "asked"),
          number(json, "answered"),
          number(json, "refused"),
          number(json, "missing"),
          number(json, "missing_refused"),
          number(json, "kept"),
          number(json, "kept_bytes"),
          number(json, "commits_skipped"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("originated", originated);
      json.put("relayed", relayed);
      json.put("duplicates", duplicates);
      json.put("rumors_sent", rumorsSent);
      json.put("bytes_sent", bytesSent);
      json.put("messages_sent", messagesSent);
      json.put("dropped", dropped);
      json.putIfPresent("left_to_sync", leftToSync);
      json.put("pending", pending);
      json.put("asked", requested);
      json.put("answered", served);
      json.put("refused", rejected);
      json.put("missing", missing);
      json.put("missing_refused", missingRejected);
      json.put("kept", cached);
      json.put("kept_bytes", cachedBytes);
      json.put("commits_skipped", commitsSkipped);
    }
  }

  public record Intake(long queued, long duplicates, long dropped, long batchesFailed, long waiting)
      implements AdminReply {
    public static Intake fromJson(@Nullable Object json) {
      return new Intake(
          number(json, "queued"),
          number(json, "duplicates"),
          number(json, "dropped"),
          number(json, "batches_failed"),
          number(json, "waiting"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("queued", queued);
      json.put("duplicates", duplicates);
      json.put("dropped", dropped);
      json.put("batches_failed", batchesFailed);
      json.put("waiting", waiting);
      json.put("actors_refused", 0); // there is no limit, but programs read the field
    }
  }

  public record Sync(
      long rounds,
      long sessions,
      long changesetsReceived,
      long served,
      long rejected,
      long malformed)
      implements AdminReply {
    public static Sync fromJson(@Nullable Object json) {
      return new Sync(
          number(json, "rounds"),
          number(json, "sessions"),
          number(json, "changesets_received"),
          number(json, "served"),
          number(json, "turned_away"),
          number(json, "malformed"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("rounds", rounds);
      json.put("sessions", sessions);
      json.put("changesets_received", changesetsReceived);
      json.put("served", served);
      json.put("turned_away", rejected);
      json.put("malformed", malformed);
    }
  }

  public record Transport(
      long datagramsSent,
      long datagramsReceived,
      long datagramsDropped,
      long uniSent,
      long uniSentBytes,
      long uniDropped,
      long openOutgoing,
      long openInbound,
      long tcpFallbacks,
      long openStreams,
      long malformed)
      implements AdminReply {
    public static Transport fromJson(@Nullable Object json) {
      return new Transport(
          number(json, "datagrams_sent"),
          number(json, "datagrams_received"),
          number(json, "datagrams_dropped"),
          number(json, "uni_sent"),
          number(json, "uni_sent_bytes"),
          number(json, "uni_dropped"),
          number(json, "open_outgoing"),
          number(json, "open_inbound"),
          number(json, "tcp_fallbacks"),
          number(json, "open_streams"),
          number(json, "malformed"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("datagrams_sent", datagramsSent);
      json.put("datagrams_received", datagramsReceived);
      json.put("datagrams_dropped", datagramsDropped);
      json.put("uni_sent", uniSent);
      json.put("uni_sent_bytes", uniSentBytes);
      json.put("uni_dropped", uniDropped);
      json.put("open_outgoing", openOutgoing);
      json.put("open_inbound", openInbound);
      json.put("tcp_fallbacks", tcpFallbacks);
      json.put("open_streams", openStreams);
      json.put("malformed", malformed);
    }
  }
}
