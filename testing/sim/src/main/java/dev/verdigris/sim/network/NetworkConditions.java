package dev.verdigris.sim.network;

import java.time.Duration;

/// How badly the network behaves just now, the same for every link.
///
/// @param loss share of packets that are lost, 0 to 1; streams repeat them and come late
/// @param duplication share of datagrams that arrive twice
/// @param reordering share of packets that are held back, so that later ones overtake them
/// @param delay added to every packet
public record NetworkConditions(
    double loss, double duplication, double reordering, Duration delay) {
  public static final NetworkConditions FAIR = new NetworkConditions(0, 0, 0, Duration.ZERO);

  public NetworkConditions withLoss(double share) {
    return new NetworkConditions(share, duplication, reordering, delay);
  }

  public NetworkConditions withDuplication(double share) {
    return new NetworkConditions(loss, share, reordering, delay);
  }

  public NetworkConditions withReordering(double share) {
    return new NetworkConditions(loss, duplication, share, delay);
  }

  public NetworkConditions withDelay(Duration added) {
    return new NetworkConditions(loss, duplication, reordering, added);
  }
}
