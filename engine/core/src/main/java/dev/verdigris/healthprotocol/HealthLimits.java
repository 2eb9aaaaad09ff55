package dev.verdigris.healthprotocol;

/// The size thresholds of the [HealthProtocol]. Simulations shrink them, so that a few nodes behave
/// like many.
///
/// @param fanout the most nodes to which one node relays an announcement
/// @param promptRelaysMax how many datagrams per [RelayBatcher#WINDOW] are relayed without delay
/// @param testsPerRoundMax how many port tests each of [PeerProber], [LocalProber] and [Sweep] starts
///     in a round. The others wait for the next
/// @param pingedMax how many members each of them pings at a time
public record HealthLimits(int fanout, int promptRelaysMax, int testsPerRoundMax, int pingedMax) {
  public static final HealthLimits DEFAULT = new HealthLimits(8, 16, 128, 32);

  public HealthLimits {
    if (fanout < 2 || promptRelaysMax < 0 || testsPerRoundMax < 1 || pingedMax < 1) {
      throw new IllegalArgumentException("a limit of the health protocol is out of range");
    }
  }

  HealthLimits withTestsPerRoundMax(int count) {
    return new HealthLimits(fanout, promptRelaysMax, count, pingedMax);
  }
}
