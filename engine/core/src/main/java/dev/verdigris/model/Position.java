package dev.verdigris.model;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Identifies a committed transaction, together with all earlier ones of the same [Epoch]. The
/// epoch distinguishes it from a transaction that another copy of the database gave the same number.
///
/// Clients see a position as a token of the form `ORIGIN.VERSION`.
public record Position(ActorId actor, long epoch, long version) implements Comparable<Position> {
  /// The most tokens in one request.
  public static final int TOKENS_MAX = 64;

  private static final Pattern TOKEN = Pattern.compile("([A-Za-z0-9_-]{32})\\.([0-9]{1,19})");
  private static final int ORIGIN_BYTES = ActorId.BYTES + Long.BYTES;
  private static final int QUOTED_CHARS_MAX = 60;
  private static final Comparator<Position> ORDER =
      Comparator.comparing(Position::actor)
          .thenComparingLong(Position::epoch)
          .thenComparingLong(Position::version);

  public Position {
    if (epoch < 0 || epoch > Epoch.VALUE_MAX || version < 1 || version > Epoch.VALUE_MAX) {
      throw new IllegalArgumentException(
          "invalid position: epoch=" + epoch + " version=" + version);
    }
  }

  /// Parses tokens that are separated by commas. Blank items are ignored.
  ///
  /// @throws IllegalArgumentException if a token is malformed, or there are too many
  public static List<Position> parseAll(String tokens) {
    var positions = new ArrayList<Position>();
    for (String token : tokens.split(",", -1)) {
      if (!token.isBlank()) {
        if (positions.size() == TOKENS_MAX) {
          throw new IllegalArgumentException(
              "more than "
                  + TOKENS_MAX
                  + " position tokens: send only the latest one of each origin");
        }
        positions.add(parse(token.strip()));
      }
    }
    return positions;
  }

  private static Position parse(String token) {
    Matcher parts = TOKEN.matcher(token);
    if (!parts.matches()) {
      throw malformed(token);
    }
    var origin = ByteBuffer.wrap(Base64.getUrlDecoder().decode(parts.group(1)));
    try {
      return new Position(
          new ActorId(origin.getLong(), origin.getLong()),
          origin.getLong(),
          Long.parseLong(parts.group(2)));
    } catch (IllegalArgumentException _) {
      throw malformed(token);
    }
  }

  private static IllegalArgumentException malformed(String token) {
    return new IllegalArgumentException(
        "invalid position token \""
            + token.substring(0, Math.min(token.length(), QUOTED_CHARS_MAX))
            + "\": pass it unchanged from the response to a write");
  }

  public String toToken() {
    byte[] origin =
        ByteBuffer.allocate(ORIGIN_BYTES)
            .putLong(actor.high())
            .putLong(actor.low())
            .putLong(epoch)
            .array();
    return Base64.getUrlEncoder().encodeToString(origin) + "." + version;
  }

  /// Returns a position that includes only the versions from `first` to this one. `first` must
  /// follow the first version of the epoch.
  public Position from(long first) {
    return new Position(actor, Epoch.rangeId(epoch, first), version);
  }

  /// Returns the highest possible position of the same actor and epoch.
  public Position endOfEpoch() {
    return new Position(actor, epoch, Epoch.VALUE_MAX);
  }

  /// Equivalent to the generated method. This method and [#hashCode] are handwritten because the
  /// generated ones are slow until JIT-compiled, and they run for every commit.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Position that
        && version == that.version
        && epoch == that.epoch
        && actor.equals(that.actor);
  }

  @Override
  public int hashCode() {
    return 31 * (31 * actor.hashCode() + Long.hashCode(epoch)) + Long.hashCode(version);
  }

  @Override
  public int compareTo(Position other) {
    return ORDER.compare(this, other);
  }
}
