package dev.verdigris.access;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Counts, logs and rate-limits failed logins. Thread-safe.
///
/// Each address may make [#BURST] wrong guesses, and then one per [#REFILL_INTERVAL]. Above that,
/// its attempts fail even if they are right, so guessing reveals nothing. Clients often share an
/// address, so the limit spares those that are not guessing:
///
/// - Repeating the same wrong token is one guess.
/// - Passwords are limited per address and user.
/// - A token that is too long to guess is always accepted.
/// - A user who has logged in from the address before is always accepted.
public final class LoginGuard {
  static final int BURST = 20;
  static final Duration REFILL_INTERVAL = Duration.ofSeconds(1);
  static final int UNGUESSABLE_TOKEN_CHARS = 32;

  /// The number of sources whose failures are tracked. The least recent one is evicted.
  private static final int SOURCES_MAX = 10_000;

  /// The number of remembered pairs of address and user. Further pairs are subject to the limit.
  private static final int KNOWN_CLIENTS_MAX = 100_000;

  /// At most [#LOG_LINES_MAX] lines are logged per interval, and one per source.
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

  private static final int LOG_LINES_MAX = 10;
  private static final int LOGGED_NAME_CHARS_MAX = 64;

  /// An IPv6 client usually controls a whole /64 network.
  private static final int IPV6_NETWORK_BYTES = 8;

  private static final Logger LOG = System.getLogger("dev.verdigris.agent.LoginGuard");

  /// The interface on which a client tries to log in.
  public enum Protocol {
    HTTP,
    POSTGRES,
    CONSUL;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// @param user empty for tokens, which specify no user
  private record Source(String network, String user) {
    static Source of(InetAddress address, String user) {
      byte[] bytes = address.getAddress();
      int length = address instanceof Inet6Address ? IPV6_NETWORK_BYTES : bytes.length;
      return new Source(HexFormat.of().formatHex(bytes, 0, length), user);
    }
  }

  private static final class Failures {
    /// When all guesses so far will have been forgiven.
    private long clearAtNanos;

    private long logAtNanos;
    private @Nullable TokenHash lastToken;

    Failures(long now) {
      clearAtNanos = now;
      logAtNanos = now;
    }
  }

  private final Identities identities;
  private final LongSupplier nanoClock;
  private final Map<Protocol, LongAdder> counts = new EnumMap<>(Protocol.class);
  private final Set<Source> knownClients = ConcurrentHashMap.newKeySet();

  // Guarded by this.
  private final LinkedHashMap<Source, Failures> failures = new LinkedHashMap<>(16, 0.75f, true);
  private long logIntervalEndNanos;
  private int loggedLines;
  private long unlogged;

  LoginGuard(Identities identities, LongSupplier nanoClock) {
    this.identities = identities;
    this.nanoClock = nanoClock;
    this.logIntervalEndNanos = nanoClock.getAsLong();
    for (Protocol protocol : Protocol.values()) {
      counts.put(protocol, new LongAdder());
    }
  }

  /// Returns whether a token is so short that the limit on guesses applies to it.
  public static boolean isGuessable(String token) {
    return token.length() < UNGUESSABLE_TOKEN_CHARS;
  }

  /// Authenticates a token. The caller reports a failure with [#rejectToken].
  ///
  /// @return null if the token is wrong, or if the address has guessed too often
  public @Nullable Login byToken(InetAddress address, String token) {
    Login login = identities.byToken(token);
    if (login == null || !isGuessable(token)) {
      return login;
    }
    Source client = Source.of(address, login.identity().name());
    if (!knownClients.contains(client)) {
      if (isOverLimit(Source.of(address, ""))) {
        return null;
      }
      remember(client);
    }
    return login;
  }

  /// Records that [#byToken] has returned null.
  ///
  /// @return whether the address has guessed too often, and should be told to retry later
  public boolean rejectToken(Protocol protocol, InetAddress address, String token) {
    Source source = Source.of(address, "");
    TokenHash hash = TokenHash.of(token);
    boolean isThrottled;
    synchronized (this) {
      Failures past = failuresOf(source);
      isThrottled = isOverLimit(source);
      if (!isThrottled && !token.isEmpty() && !hash.equals(past.lastToken)) {
        past.lastToken = hash;
        charge(past);
      }
    }
    String reason = token.isEmpty() ? "no token" : "unknown token";
    report(protocol, address, source, isThrottled ? "too many failures" : reason);
    return isThrottled;
  }

  /// Checks the limit before a password is verified, and charges one guess, so that concurrent
  /// attempts cannot exceed it. The caller then reports the result with [#recordPassword].
  ///
  /// @return false if the attempt must fail without being verified; it has been recorded
  public boolean admitPassword(InetAddress address, String user) {
    Source source = Source.of(address, user);
    synchronized (this) {
      if (knownClients.contains(source)) {
        return true;
      }
      if (!isOverLimit(source)) {
        charge(failuresOf(source));
        return true;
      }
    }
    report(Protocol.POSTGRES, address, source, "too many failures");
    return false;
  }

  /// Records the result of an attempt that [#admitPassword] has admitted.
  public void recordPassword(InetAddress address, String user, boolean isCorrect) {
    Source source = Source.of(address, user);
    if (isCorrect) {
      remember(source);
      synchronized (this) {
        failures.remove(source);
      }
    } else {
      report(Protocol.POSTGRES, address, source, "wrong password or unknown user");
    }
  }

  /// Returns the number of failed logins, including those that were over the limit.
  public long failureCount(Protocol protocol) {
    return counts.getOrDefault(protocol, new LongAdder()).sum();
  }

  private void remember(Source client) {
    if (knownClients.size() < KNOWN_CLIENTS_MAX) {
      knownClients.add(client);
    }
  }

  private synchronized boolean isOverLimit(Source source) {
    Failures past = failures.get(source);
    return past != null
        && past.clearAtNanos - nanoClock.getAsLong() > (BURST - 1) * REFILL_INTERVAL.toNanos();
  }

  private void charge(Failures past) {
    long now = nanoClock.getAsLong();
    past.clearAtNanos = now + Math.max(0, past.clearAtNanos - now) + REFILL_INTERVAL.toNanos();
  }

  private Failures failuresOf(Source source) {
    Failures past = failures.computeIfAbsent(source, _ -> new Failures(nanoClock.getAsLong()));
    if (failures.size() > SOURCES_MAX) {
      failures.pollFirstEntry();
    }
    return past;
  }

  private void report(Protocol protocol, InetAddress address, Source source, String reason) {
    counts.getOrDefault(protocol, new LongAdder()).increment();
    long omitted;
    synchronized (this) {
      long now = nanoClock.getAsLong();
      if (now - logIntervalEndNanos >= 0) {
        logIntervalEndNanos = now + LOG_INTERVAL.toNanos();
        loggedLines = 0;
      }
      Failures past = failuresOf(source);
      if (loggedLines == LOG_LINES_MAX || now - past.logAtNanos < 0) {
        unlogged++;
        return;
      }
      past.logAtNanos = now + LOG_INTERVAL.toNanos();
      loggedLines++;
      omitted = unlogged;
      unlogged = 0;
    }
    String user = source.user();
    LOG.log(
        Level.WARNING,
        "login failed protocol={0} address={1} reason={2} omitted={3}{4}",
        protocol.label(),
        address.getHostAddress(),
        reason,
        String.valueOf(omitted),
        user.isEmpty()
            ? ""
            : " user=" + user.substring(0, Math.min(user.length(), LOGGED_NAME_CHARS_MAX)));
  }
}
