package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.number;

import org.jspecify.annotations.Nullable;

/// The section of a [StatsReply] on membership.
///
/// @param failed the members that are down and did not leave gracefully
/// @param health the local health multiplier, from 0 (good) to 8
public record MembershipCounters(
    long alive,
    long suspected,
    long down,
    long failed,
    long ups,
    long suspicions,
    long accusations,
    long downs,
    long verdicts,
    long refutations,
    long rejoins,
    long pauses,
    long health,
    long updatesPending,
    long updatesDropped,
    long updatesSuppressed,
    long membersRejected,
    long otherCluster,
    long implausible)
    implements AdminReply {
  public static MembershipCounters fromJson(@Nullable Object json) {
    return new MembershipCounters(
        number(json, "alive"),
        number(json, "suspected"),
        number(json, "down"),
        number(json, "missed"),
        number(json, "ups"),
        number(json, "suspicions"),
        number(json, "accusations"),
        number(json, "downs"),
        number(json, "verdicts"),
        number(json, "refutations"),
        number(json, "rejoins"),
        number(json, "pauses"),
        number(json, "health"),
        number(json, "news_waiting"),
        number(json, "news_dropped"),
        number(json, "news_held_back"),
        number(json, "members_refused"),
        number(json, "other_cluster"),
        number(json, "implausible"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("alive", alive);
    json.put("suspected", suspected);
    json.put("down", down);
    json.put("missed", failed);
    json.put("ups", ups);
    json.put("suspicions", suspicions);
    json.put("accusations", accusations);
    json.put("downs", downs);
    json.put("verdicts", verdicts);
    json.put("refutations", refutations);
    json.put("rejoins", rejoins);
    json.put("pauses", pauses);
    json.put("health", health);
    json.put("news_waiting", updatesPending);
    json.put("news_dropped", updatesDropped);
    json.put("news_held_back", updatesSuppressed);
    json.put("members_refused", membersRejected);
    json.put("other_cluster", otherCluster);
    json.put("implausible", implausible);
  }
}
