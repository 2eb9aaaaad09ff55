package dev.verdigris.sim.network;

import java.time.Duration;

/// The current network impairments, which apply to every link.
///
/// @param loss the fraction of packets lost, from 0 to 1; streams retransmit them, which adds
///     latency
/// @param duplication the fraction of datagrams that arrive twice
/// @param reordering the fraction of packets that are delayed so that later ones overtake them
/// @param delay the latency added to every packet
public record NetworkConditions(
    double loss, double duplication, double reordering, Duration delay) {
  public static final NetworkConditions PERFECT = new NetworkConditions(0, 0, 0, Duration.ZERO);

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
